use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use serde::Deserialize;

use crate::auth::DittoAuthenticator;
use crate::client::{Arguments, Client, Message, NONE};
use crate::codec::{self, Bytes, Fields};
use crate::config::{DittoConfig, DittoConfigConnect};
use crate::disk_usage::DiskUsage;
use crate::error::{DittoError, Result};
use crate::executor::{self, AppRuntime, oneshot};
use crate::ffi;
use crate::logger::{self, logged};
use crate::observer::{HandlerSlot, Observer};
use crate::presence::Presence;
use crate::small_peer_info::SmallPeerInfo;
use crate::store::Store;
use crate::sync::Sync;
use crate::transport::{ConditionSource, TransportCondition, TransportConfig};

/// A slow observer loses the oldest conditions beyond this number.
const WAITING_CONDITIONS: usize = 256;

/// An open database. Dropping it closes the database; share it through an [`Arc`].
pub struct Ditto {
    parts: Arc<Parts>,
    /// A handler gets a `Ditto` that does not keep the database open, and does not close it when it is dropped.
    is_owner: bool,
}

pub(crate) struct Parts {
    pub client: Arc<Client>,
    pub expiration_handler: HandlerSlot,
    config: DittoConfig,
    directory: PathBuf,
    store: Store,
    sync: Sync,
    presence: Presence,
    disk_usage: DiskUsage,
    small_peer_info: SmallPeerInfo,
}

#[derive(Deserialize)]
struct Device {
    name: String,
    directory: PathBuf,
}

impl Ditto {
    /// Opens or creates a database. Only one `Ditto` can have a folder open.
    pub async fn open(config: DittoConfig) -> Result<Self> {
        let (mut sender, opened) = oneshot();
        let runtime = AppRuntime::current();
        executor::start_pool()?;
        executor::spawn(move || sender.send(runtime.enter(|| Self::open_sync(config))));
        opened.await
    }

    /// Like [`Self::open`], but blocks.
    pub fn open_sync(config: DittoConfig) -> Result<Self> {
        #[cfg(feature = "tracing")]
        crate::logger::forward_to_tracing()?;
        let client = Client::open()?;
        let device: Device = client
            .call(c"database.open", config.open_options())
            .and_then(|_| client.call(c"device.get", NONE)?.decode())
            .inspect_err(|_| client.close())?;
        ffi::missing_copy().into_iter().for_each(logger::warning);
        let parts = Parts {
            expiration_handler: HandlerSlot::new(),
            config,
            directory: device.directory,
            store: Store::new(client.clone()),
            sync: Sync::new(client.clone()),
            presence: Presence::new(client.clone()),
            disk_usage: DiskUsage(client.clone()),
            small_peer_info: SmallPeerInfo(client.clone()),
            client,
        };
        Ok(Self { parts: Arc::new(parts), is_owner: true })
    }

    pub(crate) fn borrowed(parts: Arc<Parts>) -> Self {
        Self { parts, is_owner: false }
    }

    /// Closes the database, and blocks until its folder is unlocked. Writes in flight get their outcome, open
    /// transactions roll back, and later calls fail with `store/closed`. Closing again does nothing.
    pub fn close(&self) {
        self.finish_closing(self.parts.client.call_in_order(c"database.close"));
    }

    /// Like [`Self::close`], but does not block. Dropping the `Ditto` afterwards does not block either.
    pub async fn close_async(&self) {
        self.finish_closing(self.parts.client.request_twice(c"database.close").await);
    }

    fn finish_closing(&self, closed: Result<Message>) {
        if !closed.as_ref().is_err_and(DittoError::is_closed) {
            logged("Closing the database", closed);
        }
        self.parts.client.close();
        self.parts.store.remove_copies();
    }

    /// Deletes a closed database. It needs no key, and fails if it finds work that the server lacks.
    pub fn delete_store(config: &DittoConfig) -> Result<()> {
        Client::of_process()?.call(c"database.delete", config.location_with_key()).map(drop)
    }

    /// Deletes a closed database even with undelivered work, which is then lost.
    pub fn discard_store(config: &DittoConfig) -> Result<()> {
        Client::of_process()?.call(c"database.delete", config.location().with("discardsUndelivered", true)).map(drop)
    }

    /// Encrypts a closed database, or replaces the key that `config` has.
    pub fn change_encryption_key(config: &DittoConfig, new_key: [u8; 32]) -> Result<()> {
        let arguments = config.location_with_key().with("newKey", Bytes(&new_key));
        Client::of_process()?.call(c"database.changeKey", arguments).map(drop)
    }

    /// Limits the memory that all databases of the process use. Call it before anything else of this crate. The
    /// default is the variable `IBID_HEAP_MB`, or else 512 MiB.
    pub fn set_heap_limit(bytes: u64) -> Result<()> {
        ffi::set_heap_limit(bytes)
    }

    /// Empties the caches of all databases, and returns free memory to the system. It blocks until that is done.
    pub fn trim_memory() -> Result<()> {
        Client::of_process()?.call(c"process.trimMemory", NONE).map(drop)
    }

    /// The version of Ibid.
    pub fn version() -> String {
        env!("CARGO_PKG_VERSION").to_owned()
    }

    /// The configuration that the database was opened with.
    pub fn config(&self) -> DittoConfig {
        self.parts.config.clone()
    }

    /// The database's folder.
    pub fn absolute_persistence_directory(&self) -> PathBuf {
        self.parts.directory.clone()
    }

    /// Statements, transactions, observers and attachments.
    pub fn store(&self) -> &Store {
        &self.parts.store
    }

    /// Starts and stops sync, and has the subscriptions.
    pub fn sync(&self) -> &Sync {
        &self.parts.sync
    }

    /// The logins, if the database has a server.
    pub fn auth(&self) -> Option<DittoAuthenticator> {
        let has_server = matches!(self.parts.config.connect, DittoConfigConnect::Server { .. });
        has_server.then(|| DittoAuthenticator(self.parts.clone()))
    }

    /// The peers that are connected.
    pub fn presence(&self) -> &Presence {
        &self.parts.presence
    }

    /// The space that the database takes.
    pub fn disk_usage(&self) -> &DiskUsage {
        &self.parts.disk_usage
    }

    /// What this device tells the server about itself.
    pub fn small_peer_info(&self) -> &SmallPeerInfo {
        &self.parts.small_peer_info
    }

    /// The name that other peers see.
    pub fn device_name(&self) -> String {
        let device = self.parts.client.call(c"device.get", NONE).and_then(|reply| reply.decode::<Device>());
        logged("Reading the device name", device).map_or_default(|device| device.name)
    }

    /// Sets the name that other peers see from the next start of sync.
    pub fn set_device_name(&self, name: &str) {
        logged("Setting the device name", self.parts.client.call(c"device.set", Fields::new().with("name", name)));
    }

    /// Ibid needs no licence, and accepts any token that is not blank.
    pub fn set_offline_only_license_token(&self, token: &str) -> Result<()> {
        self.parts.client.call(c"device.setLicense", Fields::new().with("token", token)).map(drop)
    }

    /// Passes the value of an environment variable to [`Self::set_offline_only_license_token`].
    pub fn set_license_from_env(&self, variable: &str) -> Result<()> {
        let unusable =
            |cause| DittoError::new("validation/invalid", format_args!("Reading {variable} failed: {cause}"));
        self.set_offline_only_license_token(&std::env::var(variable).map_err(unusable)?)
    }

    /// Always true, since Ibid needs no licence.
    pub fn is_activated(&self) -> bool {
        true
    }

    /// A copy of the transports' configuration.
    pub fn transport_config(&self) -> TransportConfig {
        logged("Reading the transport configuration", self.try_transport_config()).unwrap_or_default()
    }

    fn try_transport_config(&self) -> Result<TransportConfig> {
        self.parts.client.call(c"transports.get", NONE)?.decode()
    }

    /// Replaces the transports' configuration, also while sync is active. An invalid one is logged, and not applied.
    pub fn set_transport_config(&self, config: TransportConfig) {
        self.update_transport_config(|current| *current = config);
    }

    /// Changes the transports' configuration, also while sync is active. An invalid one is logged, and not applied.
    pub fn update_transport_config(&self, update: impl FnOnce(&mut TransportConfig)) {
        logged("Changing the transport configuration", self.try_update_transport_config(update));
    }

    /// Like [`Self::update_transport_config`], but returns the error.
    pub fn try_update_transport_config(&self, update: impl FnOnce(&mut TransportConfig)) -> Result<()> {
        let mut config = self.try_transport_config()?;
        update(&mut config);
        self.parts.client.call(c"transports.set", Arguments(codec::encode(&config))).map(drop)
    }

    /// Calls the handler with the condition of each transport that has one, and after each change.
    pub fn observe_transport_conditions(
        &self,
        mut handler: impl FnMut(ConditionSource, TransportCondition) + Send + 'static,
    ) -> Result<Observer> {
        #[derive(Deserialize)]
        struct Event {
            source: ConditionSource,
            condition: TransportCondition,
        }

        let handler = move |event: Event| handler(event.source, event.condition);
        Observer::start(&self.parts.client, c"transports.observe", WAITING_CONDITIONS, handler)
    }
}

impl Drop for Ditto {
    fn drop(&mut self) {
        if self.is_owner {
            self.close();
        }
    }
}

impl fmt::Debug for Ditto {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Ditto").field("config", &self.parts.config).finish_non_exhaustive()
    }
}
