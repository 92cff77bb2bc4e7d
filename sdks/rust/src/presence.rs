//! Shows which peers are connected, describes this device to them, and approves connections.

use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::client::{Client, LATEST, NONE};
use crate::codec::{self, Fields};
use crate::error::{DittoError, Result};
use crate::executor::{self, guarded};
use crate::logger::{self, logged};
use crate::observer::{HandlerSlot, Observer};

/// A connection request is denied while this many others wait for the handler.
const MAX_OPEN_REQUESTS: usize = 64;

/// An object of JSON.
pub type JsonObject = serde_json::Map<String, serde_json::Value>;

/// Keeps a callback of [`Presence::register_observer`] registered.
pub type PresenceObserver = Observer;

/// The devices that are reachable, directly or through other devices.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct PresenceGraph {
    /// This device.
    pub local_peer: Peer,
    /// The others, without servers and the devices behind them.
    pub remote_peers: Vec<Peer>,
}

/// A device in the [`PresenceGraph`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Peer {
    /// Names the device for as long as its database exists.
    pub peer_key: String,
    /// The name that its app has chosen.
    pub device_name: String,
    /// Its operating system.
    pub os: Option<PresenceOs>,
    /// Its version of Ibid.
    pub ditto_sdk_version: Option<String>,
    /// Whether it is connected to a server.
    pub is_connected_to_ditto_server: bool,
    /// Whether it can sync with this device, if that is known.
    pub is_compatible: Option<bool>,
    /// The metadata that its app has set, which may be false.
    pub peer_metadata: serde_json::Value,
    /// The metadata that the identity provider has put into its login.
    pub identity_service_metadata: serde_json::Value,
    /// Its links to other devices.
    pub connections: Vec<Connection>,
}

/// The operating system of a [`Peer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum PresenceOs {
    /// Android.
    Android,
    /// iOS.
    #[serde(rename = "iOS")]
    Ios,
    /// Linux.
    Linux,
    /// macOS.
    #[serde(rename = "macOS")]
    MacOS,
    /// Windows.
    Windows,
    /// Any other.
    #[serde(other)]
    Generic,
}

/// A link between two devices.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Connection {
    /// Tells it from other links.
    pub id: String,
    /// The key of one device.
    pub peer1: String,
    /// The key of the other.
    pub peer2: String,
    /// Its transport.
    pub connection_type: ConnectionType,
}

/// The transport of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ConnectionType {
    /// Bluetooth LE.
    Bluetooth,
    /// TCP.
    AccessPoint,
    /// Wi-Fi without an access point.
    P2PWiFi,
    /// A WebSocket.
    WebSocket,
}

/// A new connection to a peer or a server, which waits for approval.
#[derive(Clone, Debug)]
pub struct ConnectionRequest {
    event: RequestEvent,
    peer_metadata: JsonObject,
    identity_service_metadata: JsonObject,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct RequestEvent {
    id: u64,
    peer_key: String,
    connection_type: ConnectionType,
    metadata: String,
    identity_metadata: String,
}

impl ConnectionRequest {
    fn parse(event: RequestEvent) -> Result<Self> {
        let peer_metadata = serde_json::from_str(&event.metadata)?;
        let identity_service_metadata = serde_json::from_str(&event.identity_metadata)?;
        Ok(Self { event, peer_metadata, identity_service_metadata })
    }

    /// The key of the other device.
    pub fn peer_key(&self) -> String {
        self.event.peer_key.clone()
    }

    /// The transport of the connection.
    pub fn connection_type(&self) -> ConnectionType {
        self.event.connection_type
    }

    /// The metadata that the other app has set, which may be false.
    pub fn peer_metadata(&self) -> &JsonObject {
        &self.peer_metadata
    }

    /// That metadata as JSON.
    pub fn peer_metadata_json_str(&self) -> &str {
        &self.event.metadata
    }

    /// The metadata that the identity provider has put into the other device's login.
    pub fn identity_service_metadata(&self) -> &JsonObject {
        &self.identity_service_metadata
    }

    /// That metadata as JSON.
    pub fn identity_service_metadata_json_str(&self) -> &str {
        &self.event.identity_metadata
    }
}

/// The decision on a [`ConnectionRequest`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConnectionRequestAuthorization {
    /// The devices may sync.
    Allow,
    /// The connection is closed.
    Deny,
}

/// Shows which peers are connected, and describes this device to them.
#[derive(Clone)]
pub struct Presence {
    client: Arc<Client>,
    request_handler: Arc<HandlerSlot>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Metadata {
    metadata: JsonObject,
    metadata_json: String,
}

impl Presence {
    pub(crate) fn new(client: Arc<Client>) -> Self {
        Self { client, request_handler: Arc::new(HandlerSlot::new()) }
    }

    /// The graph as it is now.
    pub fn graph(&self) -> PresenceGraph {
        let graph = self.client.call(c"presence.graph", NONE).and_then(|reply| reply.decode());
        logged("Reading the presence graph", graph).unwrap_or_default()
    }

    /// Calls the handler with the graph soon, and at most twice a second when it changes.
    pub fn register_observer(
        &self,
        mut handler: impl FnMut(&PresenceGraph) + Send + 'static,
    ) -> Result<PresenceObserver> {
        Observer::start(&self.client, c"presence.observe", LATEST, move |graph| handler(&graph))
    }

    /// The metadata of this device.
    pub fn peer_metadata(&self) -> JsonObject {
        self.metadata().metadata
    }

    /// The metadata of this device as JSON.
    pub fn peer_metadata_json_str(&self) -> String {
        self.metadata().metadata_json
    }

    /// The metadata of this device as a type of the app.
    pub fn peer_metadata_serde<T: DeserializeOwned>(&self) -> Result<T> {
        let metadata = codec::encode(&self.try_metadata()?.metadata).and_then(|cbor| codec::decode_for_app(&cbor));
        metadata.map_err(|cause| {
            let message = format!("The peer metadata is no {}: {cause}", std::any::type_name::<T>());
            DittoError::new("validation/invalid-json", message)
        })
    }

    /// Sets the metadata that other devices see: an object of at most 4,096 bytes of JSON.
    pub fn set_peer_metadata(&self, metadata: &(impl Serialize + ?Sized)) -> Result<()> {
        self.client.call(c"presence.set", Fields::new().with("metadata", metadata)).map(drop)
    }

    /// Like [`Self::set_peer_metadata`], from JSON.
    pub fn set_peer_metadata_json_str(&self, json: &str) -> Result<()> {
        self.client.call(c"presence.set", Fields::new().with("metadataJson", json)).map(drop)
    }

    /// Lets the handler approve each new connection. A panic, or no decision within 10 seconds, denies it.
    pub fn set_connection_request_handler(
        &self,
        handler: impl Fn(ConnectionRequest) -> ConnectionRequestAuthorization + Send + Sync + 'static,
    ) {
        let (client, handler, runtime) = (self.client.clone(), Arc::new(handler), self.client.runtime());
        let ask = move |event: RequestEvent| {
            let id = event.id;
            if Arc::strong_count(&handler) > MAX_OPEN_REQUESTS {
                logger::error("A connection is denied, because the handler has not decided on the earlier ones");
                return decide(&client, id, None);
            }
            let (client, handler, runtime) = (client.clone(), handler.clone(), runtime.clone());
            executor::spawn(move || {
                let decision =
                    logged("Reading a connection request", ConnectionRequest::parse(event)).and_then(|request| {
                        guarded("The connection request handler", || runtime.enter(|| handler(request)))
                    });
                decide(&client, id, decision);
            });
        };
        let observer = Observer::start(&self.client, c"presence.connectionRequests", MAX_OPEN_REQUESTS, ask);
        if let Some(observer) = logged("Setting the connection request handler", observer) {
            self.request_handler.set(Some(observer));
        }
    }

    /// Like [`Self::set_connection_request_handler`], for an asynchronous handler.
    pub fn set_connection_request_handler_async<F: Future<Output = ConnectionRequestAuthorization>>(
        &self,
        handler: impl Fn(ConnectionRequest) -> F + Send + Sync + 'static,
    ) {
        let runtime = self.client.runtime();
        self.set_connection_request_handler(move |request| runtime.block_on(async { handler(request).await }));
    }

    /// Removes the handler, so that all connections are allowed.
    pub fn clear_connection_request_handler(&self) {
        self.request_handler.set(None);
    }

    fn metadata(&self) -> Metadata {
        logged("Reading the peer metadata", self.try_metadata()).unwrap_or_default()
    }

    fn try_metadata(&self) -> Result<Metadata> {
        self.client.call(c"presence.get", NONE)?.decode()
    }
}

fn decide(client: &Arc<Client>, id: u64, decision: Option<ConnectionRequestAuthorization>) {
    let is_allowed = decision == Some(ConnectionRequestAuthorization::Allow);
    client.tell(c"presence.decide", Fields::new().with("id", id).with("isAllowed", is_allowed));
}
