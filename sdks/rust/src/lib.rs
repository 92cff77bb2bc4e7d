//! Ibid is an offline-first document database with sync. This crate has the API of Ditto's Rust SDK 5.
//!
//! ```no_run
//! use ibid::prelude::*;
//! use serde_json::json;
//!
//! async fn paint() -> Result<(), DittoError> {
//!     let config = DittoConfig::new("garage", DittoConfigConnect::SmallPeersOnly { private_key: None });
//!     let ditto = Ditto::open(config).await?;
//!     ditto.store().execute(("INSERT INTO cars DOCUMENTS (:car)", json!({"car": {"color": "blue"}}))).await?;
//!     for car in ditto.store().execute("SELECT * FROM cars").await? {
//!         println!("{}", car.json_string());
//!     }
//!     Ok(())
//! }
//! ```
//!
//! # Executors and threads
//!
//! The futures run on any executor, and [`block_on`] serves a program that has none. Callbacks run on threads of the
//! crate, one call at a time for each observer. A callback may block, panic, call anything, cancel its observer or drop
//! the database, and the others go on. With the default feature `tokio`, it runs in the context of the Tokio runtime in
//! which it was registered, or in which the database was opened.
//!
//! # The native library
//!
//! The build copies `libibid.so` and `ibid-licenses` into the folder of the program, such as `target/release`. Ship the
//! three together. It takes them from the unpacked archive `ibid-native` that the variable `IBID_NATIVE` names, or else
//! from this crate's folder `native`, which only the crate among the files of a release has, or else from pkg-config.
//! The library is `ibid.dll` on Windows and `libibid.dylib` on macOS. If there is a folder `ibid-runtime`, ship it too.
//!
//! At run time, the variable `IBID_LIBRARY` may name another file.

pub mod auth;
mod callback;
mod client;
mod codec;
mod config;
pub mod disk_usage;
mod ditto;
pub mod dql;
pub mod error;
mod executor;
mod ffi;
pub mod fs;
pub mod logger;
mod observer;
pub mod presence;
pub mod small_peer_info;
pub mod store;
pub mod sync;
mod timestamp;
pub mod transport;
mod value;

// The crate depends on it only to enable its feature `v4` for apps.
#[cfg(feature = "uuid")]
use uuid as _;

pub use auth as identity;
pub use config::{DittoConfig, DittoConfigConnect};
pub use ditto::Ditto;
pub use executor::block_on;
pub use logger::LogLevel;
pub use observer::Observer;
pub use timestamp::Timestamp;
pub use url::Url;
pub use value::{Object, Value};

/// The names that most apps need: `use ibid::prelude::*;`.
pub mod prelude {
    pub use serde_json;

    pub use crate::auth::{DittoAuthExpirationHandler, DittoAuthenticator};
    pub use crate::disk_usage::{DiskUsage, DiskUsageItem, DiskUsageObserverHandle, FileSystemType};
    pub use crate::error::DittoError;
    pub use crate::fs::{DittoRoot, PersistentRoot, TempRoot};
    pub use crate::logger::{DittoLogger, LogLevel};
    pub use crate::presence::{
        ConnectionRequest, ConnectionRequestAuthorization, Presence, PresenceGraph, PresenceObserver,
    };
    pub use crate::store::attachment::{
        DittoAttachment, DittoAttachmentFetchEvent, DittoAttachmentFetcher, DittoAttachmentToken,
    };
    pub use crate::store::transactions::{
        CreateTransactionOptions, Transaction, TransactionCompletionAction, TransactionInfo,
    };
    pub use crate::store::{DocumentId, Store, StringPrimitiveFormat};
    pub use crate::sync::{SyncSubscriptionOptions, SyncSubscriptionPriority};
    pub use crate::transport::{HttpListenConfig, TcpListenConfig, TransportConfig};
    pub use crate::{Ditto, DittoConfig, DittoConfigConnect, Value as CborValue, auth, identity};
}

/// Compiles the examples of the guide.
#[cfg(doctest)]
#[doc = include_str!("../../../docs/guide/rust.md")]
struct Guide;
