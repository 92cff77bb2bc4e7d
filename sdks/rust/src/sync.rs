//! Starts and stops sync, and chooses the documents that this device asks for.

use std::collections::BTreeMap;
use std::ffi::CStr;
use std::fmt;
use std::sync::{Arc, Mutex, Weak};

use serde::{Deserialize, Serialize};

use crate::client::{Client, LATEST, NONE, Watch};
use crate::codec::Fields;
use crate::dql::{IntoQuery, Query, statement};
use crate::error::Result;
use crate::executor::{lock, oneshot};
use crate::observer::Observer;
use crate::value::Value;

type Subscriptions = Mutex<BTreeMap<u64, Arc<SyncSubscription>>>;

/// How urgently a device wants the first transfer of a subscription.
///
/// Later changes arrive in one order for all priorities.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SyncSubscriptionPriority {
    /// For the few documents without which the user cannot begin.
    High,
    /// The default.
    #[default]
    Normal,
    /// For documents that can wait for those of the default priority.
    Low,
    /// For large collections that can wait for all others.
    Bulk,
}

/// The options of [`Sync::register_subscription_with_options`].
#[derive(Clone, Copy, Debug, Default)]
pub struct SyncSubscriptionOptions {
    /// Remote peers complete the more urgent subscriptions first.
    pub priority: SyncSubscriptionPriority,
}

impl SyncSubscriptionOptions {
    /// The options of a subscription with the default priority.
    pub fn new() -> Self {
        Self::default()
    }
}

/// Controls sync. The collections `system:data_sync_info` and `system:undelivered` show how far it is.
#[derive(Clone)]
pub struct Sync {
    client: Arc<Client>,
    subscriptions: Arc<Subscriptions>,
}

impl Sync {
    pub(crate) fn new(client: Arc<Client>) -> Self {
        Self { client, subscriptions: Arc::default() }
    }

    /// Begins to connect, and reconnects by itself. With a server, set an expiration handler first.
    pub fn start(&self) -> Result<()> {
        self.client.call(c"sync.start", NONE).map(drop)
    }

    /// Ends all connections. Subscriptions stay registered, and the store keeps working.
    pub fn stop(&self) {
        crate::logger::logged("Stopping sync", self.client.call(c"sync.stop", NONE));
    }

    /// Whether sync was started, and neither [`Self::stop`], a logout nor closing has ended it.
    pub fn is_active(&self) -> bool {
        self.client.call(c"sync.isActive", NONE).and_then(|reply| reply.decode()) == Ok(true)
    }

    /// Reports that the network has changed, which ends every backoff and restarts discovery.
    pub fn reconnect(&self) -> Result<()> {
        self.client.call(c"sync.reconnect", NONE).map(drop)
    }

    /// Asks other peers for the documents that `SELECT * FROM collection [WHERE condition]` selects.
    ///
    /// The subscription stays until it is cancelled or the database closes, even if the result is dropped.
    pub fn register_subscription(&self, query: impl IntoQuery) -> Result<Arc<SyncSubscription>> {
        self.register_subscription_with_options(query, SyncSubscriptionOptions::new())
    }

    /// Like [`Self::register_subscription`], with a priority.
    pub fn register_subscription_with_options(
        &self,
        query: impl IntoQuery,
        options: SyncSubscriptionOptions,
    ) -> Result<Arc<SyncSubscription>> {
        let request = statement(&query).with("priority", options.priority);
        let watch = self.client.watch(c"sync.subscribe", request, LATEST, |_, event| event.map(drop))?;
        let (query, all) = (Query::of(&query), Arc::downgrade(&self.subscriptions));
        let subscription = Arc::new(SyncSubscription { watch, query, all });
        lock(&self.subscriptions).insert(subscription.watch.id, subscription.clone());
        Ok(subscription)
    }

    /// The active subscriptions.
    pub fn subscriptions(&self) -> Vec<Arc<SyncSubscription>> {
        lock(&self.subscriptions).values().filter(|subscription| !subscription.is_cancelled()).cloned().collect()
    }

    /// Waits until this device has all that its subscriptions select of what its remote peers had at connection. It
    /// keeps waiting while the device is offline.
    pub async fn when_subscriptions_complete(&self) -> Result<()> {
        self.arrival(c"sync.completion", Fields::new()).await
    }

    /// Waits until a server has stored everything up to a [commit](crate::dql::QueryResult::commit_id), including
    /// attachments. It keeps waiting while the device is offline.
    pub async fn when_synced_to_server(&self, commit_id: u64) -> Result<()> {
        self.arrival(c"sync.arrival", Fields::new().with("commit", commit_id)).await
    }

    /// Like [`Self::when_synced_to_server`], for one peer of the presence graph.
    pub async fn when_synced(&self, commit_id: u64, peer_key: &str) -> Result<()> {
        self.arrival(c"sync.arrival", Fields::new().with("commit", commit_id).with("peerKey", peer_key)).await
    }

    async fn arrival(&self, method: &'static CStr, arguments: Fields) -> Result<()> {
        let (mut sender, arrived) = oneshot();
        let watch = self.client.watch(method, arguments, LATEST, move |_, event| {
            match event.and_then(|event| event.decode()) {
                Ok(false) => {}
                outcome => sender.send(outcome.map(drop)),
            }
            Ok(())
        })?;
        let _cancel_on_drop = Observer(Some(watch));
        arrived.await
    }
}

/// A query whose documents this device asks other peers for.
pub struct SyncSubscription {
    watch: Watch,
    query: Query,
    all: Weak<Subscriptions>,
}

impl SyncSubscription {
    /// The text of the query.
    pub fn query_string(&self) -> String {
        self.query.text.clone()
    }

    /// The arguments of the query, if it has any.
    pub fn query_arguments(&self) -> Option<Value> {
        self.query.arguments.clone()
    }

    /// Ends the subscription. The documents that have arrived stay.
    pub fn cancel(&self) {
        self.watch.cancel();
        if let Some(all) = self.all.upgrade() {
            lock(&all).remove(&self.watch.id);
        }
    }

    /// Whether the subscription was cancelled, or its database is closed.
    pub fn is_cancelled(&self) -> bool {
        self.watch.is_cancelled()
    }
}

impl fmt::Debug for SyncSubscription {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("SyncSubscription").field(&self.query).finish()
    }
}
