//! Starts the calls of one queue, and has the thread that routes their messages. That thread never runs the app's code.

use std::collections::HashMap;
use std::ffi::CStr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;

use serde::Deserialize;

use crate::callback::Callback;
use crate::codec::{self, Fields};
use crate::error::{DittoError, Result};
use crate::executor::{self, AppRuntime, lock, oneshot};
use crate::ffi::{Outcome, Queue};
use crate::logger;

const DISPATCHER: &str = "ibid-dispatcher";

/// The capacity of a watch whose events each replace the one before.
pub(crate) const LATEST: usize = 1;

/// A reply or an event.
pub(crate) struct Message(Vec<u8>);

impl Message {
    pub fn decode<'a, T: Deserialize<'a>>(&'a self) -> Result<T> {
        codec::decode(&self.0).map_err(DittoError::unreadable)
    }
}

/// The encoded arguments of a call, or why they cannot be encoded.
#[derive(Clone)]
pub(crate) struct Arguments(pub Result<Vec<u8>, codec::Error>);

/// The arguments of a call that has none.
pub(crate) const NONE: Arguments = Arguments(Ok(Vec::new()));

impl From<Fields> for Arguments {
    fn from(fields: Fields) -> Self {
        Self(fields.finish())
    }
}

impl Arguments {
    fn into_cbor(self) -> Result<Vec<u8>> {
        self.0.map_err(|cause| {
            let code = if cause.is_in_field("args") { "query/arguments-invalid" } else { "validation/invalid" };
            DittoError::new(code, format_args!("An argument cannot be serialized: {cause}"))
        })
    }
}

enum Route {
    Request(Box<dyn FnOnce(Result<Message>) + Send>),
    Watch(Arc<Callback<Result<Message>>>),
}

pub(crate) struct Client {
    queue: Queue,
    /// The calls in flight by their ids. `None` once the client is closed.
    routes: Mutex<Option<HashMap<u64, Route>>>,
    last_id: AtomicU64,
    runtime: AppRuntime,
}

impl Client {
    /// The client stays until [`Self::close`], because its thread holds it.
    pub fn open() -> Result<Arc<Self>> {
        executor::start_pool()?;
        let client = Arc::new(Self {
            queue: Queue::open()?,
            routes: Mutex::new(Some(HashMap::new())),
            last_id: AtomicU64::new(0),
            runtime: AppRuntime::current(),
        });
        let dispatcher = client.clone();
        executor::start_thread(DISPATCHER, move || dispatcher.dispatch())?;
        Ok(client)
    }

    /// The client for the calls that need no database.
    pub fn of_process() -> Result<Arc<Self>> {
        static CLIENT: Mutex<Option<Arc<Client>>> = Mutex::new(None);
        let mut client = lock(&CLIENT);
        match &*client {
            Some(client) => Ok(client.clone()),
            None => Ok(client.insert(Self::open()?).clone()),
        }
    }

    pub fn next_id(&self) -> u64 {
        self.last_id.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// The runtime for a handler that is being registered.
    pub fn runtime(&self) -> AppRuntime {
        AppRuntime::current().or(&self.runtime)
    }

    /// Makes a request, and blocks until its reply.
    pub fn call(&self, method: &CStr, arguments: impl Into<Arguments>) -> Result<Message> {
        self.queue.call(method, &arguments.into().into_cbor()?).map(Message)
    }

    /// Makes a request without blocking. Dropping the future cancels it: a read then stops, and a write still runs.
    pub async fn request(&self, method: &CStr, arguments: impl Into<Arguments>) -> Result<Message> {
        let (mut sender, reply) = oneshot();
        let id = self.send(method, arguments, move |reply| sender.send(reply));
        let _guard = id.map(|id| CancelOnDrop(self, id));
        reply.await
    }

    /// Like [`Self::call`], but returns only after the earlier messages have been routed.
    pub fn call_in_order(&self, method: &CStr) -> Result<Message> {
        // A waker may drop a task, and with it the database, on the dispatcher's thread.
        if thread::current().name() == Some(DISPATCHER) {
            return self.call(method, NONE);
        }
        executor::block_on(self.request_twice(method))
    }

    /// A full heap may reject an idempotent request, so a failed one is repeated, and the second outcome counts.
    pub async fn request_twice(&self, method: &CStr) -> Result<Message> {
        self.request(method, NONE).await.or_else(|_| self.call(method, NONE))
    }

    /// Makes an idempotent request whose reply nobody needs. A rollback or a signal must not be lost to a full queue,
    /// so a failed one is repeated as a blocking call.
    pub fn tell(self: &Arc<Self>, method: &'static CStr, arguments: Fields) {
        let (client, arguments) = (self.clone(), Arguments::from(arguments));
        self.send(method, arguments.clone(), move |reply| {
            if reply.is_err_and(|error| !error.is_closed()) {
                executor::spawn(move || log_failure(method, client.call(method, arguments)));
            }
        });
    }

    /// Returns the request's id, unless it was answered at once. `on_reply` must be short.
    pub fn send(
        &self,
        method: &CStr,
        arguments: impl Into<Arguments>,
        on_reply: impl FnOnce(Result<Message>) + Send + 'static,
    ) -> Option<u64> {
        let id = self.next_id();
        let outcome = match (arguments.into().into_cbor(), self.add(id, Route::Request(Box::new(on_reply)))) {
            (Ok(request), Ok(())) => self.queue.send(id, method, &request),
            (Err(error), _) | (_, Err(error)) => Outcome::Message(Err(error)),
        };
        match outcome {
            Outcome::Pending => return Some(id),
            Outcome::Message(reply) => self.deliver(id, reply),
            Outcome::Closed => self.deliver(id, Err(DittoError::closed())),
        }
        None
    }

    /// Starts a watch, whose handler gets its events, or the error that ends it. `capacity` events may wait for it.
    pub fn watch(
        self: &Arc<Self>,
        method: &'static CStr,
        arguments: impl Into<Arguments>,
        capacity: usize,
        mut handler: impl FnMut(&Watch, Result<Message>) -> Result<()> + Send + 'static,
    ) -> Result<Watch> {
        let request = arguments.into().into_cbor()?;
        let watch = Watch { client: self.clone(), id: self.next_id() };
        let (own, runtime) = (watch.clone(), self.runtime());
        let callback = Callback::new(capacity, move |event: Result<Message>| {
            let _guard = event.is_err().then(|| CancelOnDrop(&own.client, own.id));
            log_failure(method, runtime.enter(|| handler(&own, event)));
        });
        self.add(watch.id, Route::Watch(callback))?;
        self.queue.watch(watch.id, method, &request).inspect_err(|_| watch.cancel())?;
        Ok(watch)
    }

    fn add(&self, id: u64, route: Route) -> Result<()> {
        let mut routes = lock(&self.routes);
        if let Some(routes) = &mut *routes {
            routes.insert(id, route);
            return Ok(());
        }
        drop(routes);
        route.end();
        Err(DittoError::closed())
    }

    fn cancel(&self, id: u64) {
        let route = lock(&self.routes).as_mut().and_then(|routes| routes.remove(&id));
        if let Some(route) = route {
            self.queue.cancel(id);
            route.end();
        }
    }

    fn dispatch(&self) {
        loop {
            match self.queue.next() {
                (id, Outcome::Message(message)) => self.deliver(id, message),
                (_, Outcome::Pending) => {}
                (_, Outcome::Closed) => return self.close(),
            }
        }
    }

    fn deliver(&self, id: u64, message: Result<Vec<u8>>) {
        let mut guard = lock(&self.routes);
        let Some(routes) = &mut *guard else { return };
        if let Some(Route::Watch(callback)) = routes.get(&id) {
            let callback = callback.clone();
            drop(guard);
            callback.push(message.map(Message));
        } else if let Some(Route::Request(on_reply)) = routes.remove(&id) {
            drop(guard);
            on_reply(message.map(Message));
        }
    }

    /// Ends all calls. No callback starts afterwards.
    pub fn close(&self) {
        let routes = lock(&self.routes).take();
        self.queue.close();
        for route in routes.into_iter().flat_map(HashMap::into_values) {
            executor::guarded("Dropping a callback", || route.end());
        }
    }
}

impl Route {
    fn end(self) {
        match self {
            Self::Request(on_reply) => on_reply(Err(DittoError::closed())),
            Self::Watch(callback) => callback.cancel(),
        }
    }
}

fn log_failure<T>(method: &CStr, result: Result<T>) {
    match result {
        Err(error) if !error.is_closed() => {
            logger::error(format_args!("The call {} has failed: {error}", method.to_string_lossy()));
        }
        _ => {}
    }
}

struct CancelOnDrop<'a>(&'a Client, u64);

impl Drop for CancelOnDrop<'_> {
    fn drop(&mut self) {
        self.0.cancel(self.1);
    }
}

/// Names a watch, which runs until it is cancelled, fails, or its client closes.
#[derive(Clone)]
pub(crate) struct Watch {
    pub client: Arc<Client>,
    pub id: u64,
}

impl Watch {
    pub fn cancel(&self) {
        self.client.cancel(self.id);
    }

    pub fn is_cancelled(&self) -> bool {
        !lock(&self.client.routes).as_ref().is_some_and(|routes| routes.contains_key(&self.id))
    }
}
