use std::fmt;
use std::path::{Path, PathBuf};

use serde::Serialize;
use url::Url;

use crate::codec::{Bytes, Fields};

const CALLS_VERSION: u32 = 1;

/// Whom a database syncs with.
#[derive(Clone, PartialEq, Eq)]
pub enum DittoConfigConnect {
    /// A server, and the peers that have logged in there.
    Server {
        /// The server's address.
        url: Url,
    },
    /// Other devices only.
    SmallPeersOnly {
        /// The key that the devices share, as DER, PEM or base64. Without one they sync on one machine only.
        private_key: Option<Vec<u8>>,
    },
}

/// Leaves the key out.
impl fmt::Debug for DittoConfigConnect {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Server { url } => formatter.debug_struct("Server").field("url", &url.as_str()).finish(),
            Self::SmallPeersOnly { .. } => formatter.debug_struct("SmallPeersOnly").finish_non_exhaustive(),
        }
    }
}

#[derive(Clone, PartialEq, Eq)]
struct EncryptionKey([u8; 32]);

impl fmt::Debug for EncryptionKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("..")
    }
}

/// Names a database, and says how to open it.
#[derive(Clone, Debug, PartialEq)]
pub struct DittoConfig {
    /// The id that all devices of the database share.
    pub database_id: String,
    /// Whom the database syncs with.
    pub connect: DittoConfigConnect,
    /// The database's folder. The default is `ditto-<id>` in the working directory.
    pub persistence_directory: Option<PathBuf>,
    /// Settings that apply before anything starts. An unknown name fails the opening.
    pub system_parameters: serde_json::Map<String, serde_json::Value>,
    server_ca_file: Option<PathBuf>,
    encryption_key: Option<EncryptionKey>,
}

impl DittoConfig {
    /// A configuration with the default folder and settings, without encryption.
    pub fn new(database_id: impl ToString, connect: DittoConfigConnect) -> Self {
        Self {
            database_id: database_id.to_string(),
            connect,
            persistence_directory: None,
            system_parameters: serde_json::Map::new(),
            server_ca_file: None,
            encryption_key: None,
        }
    }

    /// Chooses the database's folder.
    #[must_use]
    pub fn with_persistence_directory(self, directory: impl AsRef<Path>) -> Self {
        Self { persistence_directory: Some(directory.as_ref().to_owned()), ..self }
    }

    /// Trusts the certificate authority in this PEM file for the server, such as its `ca.pem`.
    #[must_use]
    pub fn with_server_ca_file(self, file: impl AsRef<Path>) -> Self {
        Self { server_ca_file: Some(file.as_ref().to_owned()), ..self }
    }

    /// Encrypts a new database with this key, or opens an encrypted one.
    #[must_use]
    pub fn with_encryption_key(self, key: [u8; 32]) -> Self {
        Self { encryption_key: Some(EncryptionKey(key)), ..self }
    }

    pub(crate) fn location(&self) -> Fields {
        Fields::new().with("databaseID", &self.database_id).with("directory", &self.persistence_directory)
    }

    pub(crate) fn location_with_key(&self) -> Fields {
        self.location().with("encryptionKey", self.encryption_key.as_ref().map(|key| Bytes(&key.0)))
    }

    pub(crate) fn open_options(&self) -> Fields {
        #[derive(Serialize)]
        #[serde(tag = "mode", rename_all = "camelCase", rename_all_fields = "camelCase")]
        enum Connect<'a> {
            Server { url: &'a str, server_ca_file: Option<&'a Path> },
            SmallPeersOnly { private_key: Option<Bytes<'a>> },
        }

        let connect = match &self.connect {
            DittoConfigConnect::Server { url } => {
                Connect::Server { url: url.as_str(), server_ca_file: self.server_ca_file.as_deref() }
            }
            DittoConfigConnect::SmallPeersOnly { private_key } => {
                Connect::SmallPeersOnly { private_key: private_key.as_deref().map(Bytes) }
            }
        };
        self.location_with_key()
            .with("callsVersion", CALLS_VERSION)
            .with("language", "Rust")
            .with("connect", connect)
            .with("systemParameters", &self.system_parameters)
    }
}

/// The database with the id of all zeros, for other devices only.
impl Default for DittoConfig {
    fn default() -> Self {
        Self::new("00000000-0000-0000-0000-000000000000", DittoConfigConnect::SmallPeersOnly { private_key: None })
    }
}
