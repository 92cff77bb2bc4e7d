use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, Weak};

use serde::Deserialize;

use super::Store;
use crate::client::{Message, Watch};
use crate::codec::Fields;
use crate::dql::{Diff, IntoQuery, Query, QueryResult, Row, split_rows, statement};
use crate::error::{DittoError, Result};
use crate::executor::{guarded, lock};
use crate::logger;
use crate::value::Value;

/// Only one patch is in flight, but a failing query may send an error after each change.
const WAITING_EVENTS: usize = 64;

pub(super) type Registry = Mutex<BTreeMap<u64, Weak<StoreObserver>>>;

/// Call it when the app is ready for the next result. Any thread may do that, at any time.
pub type SignalNext = Box<dyn FnOnce() + Send + Sync>;

impl Store {
    /// Calls the handler with the result of a `SELECT` soon, and after each change. A slow handler skips to the newest
    /// result. If the query fails later, that is logged, and it runs again after the next change.
    ///
    /// Keep the observer: dropping its last `Arc` cancels it. A drop before the first result is logged, since the
    /// compiler warns of an unused `Arc` only with `#![warn(unused_results)]`.
    pub fn register_observer(
        &self,
        query: impl IntoQuery,
        mut on_change: impl FnMut(QueryResult) + Send + 'static,
    ) -> Result<Arc<StoreObserver>> {
        self.register_observer_with_signal_next(query, move |result, signal_next| {
            on_change(result);
            signal_next();
        })
    }

    /// Like [`Self::register_observer`], but the handler gets no further result until it calls the signal.
    pub fn register_observer_with_signal_next(
        &self,
        query: impl IntoQuery,
        mut on_change: impl FnMut(QueryResult, SignalNext) + Send + 'static,
    ) -> Result<Arc<StoreObserver>> {
        self.observe(&query, false, move |result, _, signal_next| on_change(result, signal_next))
    }

    /// Like [`Self::register_observer`], but the handler also gets the difference from its last result.
    pub fn register_observer_with_diff(
        &self,
        query: impl IntoQuery,
        mut on_change: impl FnMut(QueryResult, Diff) + Send + 'static,
    ) -> Result<Arc<StoreObserver>> {
        self.observe(&query, true, move |result, diff, signal_next| {
            on_change(result, diff);
            signal_next();
        })
    }

    /// The active observers.
    pub fn observers(&self) -> Vec<Arc<StoreObserver>> {
        // An observer's destructor takes the lock, so none may be dropped under it.
        let mut observers: Vec<_> = lock(&self.observers).values().filter_map(Weak::upgrade).collect();
        observers.retain(|observer| !observer.is_cancelled());
        observers
    }

    fn observe(
        &self,
        query: &impl IntoQuery,
        with_diff: bool,
        mut on_change: impl FnMut(QueryResult, Diff, SignalNext) + Send + 'static,
    ) -> Result<Arc<StoreObserver>> {
        let arguments = self.with_nesting(statement(query).with("withDiff", with_diff));
        let mut live = LiveResult { text: query.parts().0.to_owned(), rows: Arc::default() };
        let has_result = Arc::new(AtomicBool::new(false));
        let has_first = has_result.clone();
        let watch = self.client.watch(c"store.observe", arguments, WAITING_EVENTS, move |watch, event| {
            has_first.store(true, Ordering::Relaxed);
            let Some((result, diff)) = live.apply(&event?)? else { return Ok(()) };
            let signal = Arc::new(Signal { watch: watch.clone(), is_sent: AtomicBool::new(false) });
            let lent = signal.clone();
            let call = || on_change(result, diff, Box::new(move || lent.send()));
            if !watch.is_cancelled() && guarded("The handler of an observer", call).is_none() {
                signal.send();
            }
            Ok(())
        })?;
        let observer =
            Arc::new(StoreObserver { watch, query: Query::of(query), all: self.observers.clone(), has_result });
        lock(&self.observers).insert(observer.watch.id, Arc::downgrade(&observer));
        Ok(observer)
    }
}

/// Allows one further patch, although both the handler and its panic may ask for it.
struct Signal {
    watch: Watch,
    is_sent: AtomicBool,
}

impl Signal {
    fn send(&self) {
        if !self.is_sent.swap(true, Ordering::Relaxed) {
            self.watch.client.tell(c"store.next", Fields::new().with("observer", self.watch.id));
        }
    }
}

/// The last result of an observer, on which the next patch builds.
struct LiveResult {
    text: String,
    rows: Arc<Vec<Row>>,
}

impl LiveResult {
    /// Returns the next result, or logs the event's error.
    fn apply(&mut self, event: &Message) -> Result<Option<(QueryResult, Diff)>> {
        #[derive(Default, Deserialize)]
        #[serde(default)]
        struct Patch<'a> {
            rows: &'a [u8],
            base: usize,
            runs: Vec<usize>,
            diff: Option<Diff>,
            error: Option<DittoError>,
        }

        let patch: Patch<'_> = event.decode()?;
        if let Some(error) = patch.error {
            logger::error(format_args!("The observed query `{}` has failed: {error}", self.text));
            return Ok(None);
        }
        // Unless the app still holds the last result, its rows move without a change of their reference counts.
        let mut pool = Arc::unwrap_or_clone(std::mem::take(&mut self.rows));
        pool.truncate(patch.base);
        pool.extend(split_rows(patch.rows)?);
        let mut pool: Vec<_> = pool.into_iter().map(Some).collect();
        let mut rows = Vec::with_capacity(pool.len());
        for &[start, length] in patch.runs.as_chunks().0 {
            rows.extend(pool[start..][..length].iter_mut().filter_map(Option::take));
        }
        self.rows = Arc::new(rows);
        Ok(Some((QueryResult::of_rows(self.rows.clone()), patch.diff.unwrap_or_default())))
    }
}

/// Keeps the handler of a live query registered. Dropping it cancels the handler.
#[must_use = "dropping an observer cancels it"]
pub struct StoreObserver {
    watch: Watch,
    query: Query,
    all: Arc<Registry>,
    /// Whether a result, or the failure of the query, has arrived.
    has_result: Arc<AtomicBool>,
}

impl StoreObserver {
    /// The text of the query.
    pub fn query_string(&self) -> String {
        self.query.text.clone()
    }

    /// The arguments of the query, if it has any.
    pub fn query_arguments(&self) -> Option<Value> {
        self.query.arguments.clone()
    }

    /// Ends the calls. It does not wait for a call that has begun, so the handler itself may cancel.
    pub fn cancel(&self) {
        self.watch.cancel();
    }

    /// Whether the observer was cancelled, or its database is closed.
    pub fn is_cancelled(&self) -> bool {
        self.watch.is_cancelled()
    }
}

impl Drop for StoreObserver {
    fn drop(&mut self) {
        lock(&self.all).remove(&self.watch.id);
        let is_unused = !self.has_result.load(Ordering::Relaxed) && !self.is_cancelled();
        self.cancel();
        if is_unused {
            logger::warning(format_args!(
                "The observer of `{}` was dropped before its first result, which cancels it. Keep it in a variable",
                self.query.text
            ));
        }
    }
}

impl fmt::Debug for StoreObserver {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_tuple("StoreObserver").field(&self.query).finish()
    }
}
