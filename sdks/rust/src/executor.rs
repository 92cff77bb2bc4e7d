//! Runs the app's code, and connects threads to futures, without relying on any executor.

use std::collections::VecDeque;
use std::panic::{self, AssertUnwindSafe};
use std::pin::{Pin, pin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};
use std::thread::{self, JoinHandle, Thread};
use std::time::Duration;

use crate::error::{DittoError, Result};
use crate::{ffi, logger};

/// Locks a mutex. No lock of this crate is held while the app's code runs, so poisoning carries no information.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs the app's code. A panic is logged, and gives `None`.
pub(crate) fn guarded<T>(what: &str, code: impl FnOnce() -> T) -> Option<T> {
    let panic = match panic::catch_unwind(AssertUnwindSafe(code)) {
        Ok(value) => return Some(value),
        Err(panic) => panic,
    };
    let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
    logger::error(format_args!("{what} has panicked: {}", message.unwrap_or("no message")));
    None
}

/// Runs a future on this thread, and returns its output. It is for programs and callbacks that have no executor.
pub fn block_on<F: IntoFuture>(future: F) -> F::Output {
    struct Signal {
        thread: Thread,
        /// A nested call may use up the thread's own token.
        is_woken: AtomicBool,
    }

    impl Wake for Signal {
        fn wake(self: Arc<Self>) {
            self.is_woken.store(true, Ordering::Release);
            self.thread.unpark();
        }
    }

    let mut future = pin!(future.into_future());
    let signal = Arc::new(Signal { thread: thread::current(), is_woken: AtomicBool::new(false) });
    let waker = Waker::from(signal.clone());
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return output;
        }
        while !signal.is_woken.swap(false, Ordering::Acquire) {
            thread::park();
        }
    }
}

/// Starts a thread that takes none of the signals that are sent to the process.
pub(crate) fn start_thread<T: Send + 'static>(
    name: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<JoinHandle<T>> {
    ffi::with_signals_blocked(|| thread::Builder::new().name(name.into()).spawn(work)).map_err(|cause| {
        DittoError::new("store/backend", format_args!("The system has no thread left for {name}: {cause}"))
    })
}

const WORKER: &str = "ibid-callback";

type Job = Box<dyn FnOnce() + Send>;

struct Pool {
    jobs: VecDeque<Job>,
    idle_threads: usize,
    has_lasting_thread: bool,
}

static POOL: Mutex<Pool> = Mutex::new(Pool { jobs: VecDeque::new(), idle_threads: 0, has_lasting_thread: false });
static HAS_JOB: Condvar = Condvar::new();
const IDLE_LIMIT: Duration = Duration::from_secs(10);

/// Starts the one thread of the pool that never ends, so that jobs also run while no thread can start.
pub(crate) fn start_pool() -> Result<()> {
    let mut pool = lock(&POOL);
    if !pool.has_lasting_thread {
        start_thread(WORKER, || work(Duration::MAX))?;
        pool.has_lasting_thread = true;
    }
    Ok(())
}

/// Runs a job on an idle or a new thread, so that it waits for no other job. Each caller bounds its own jobs.
pub(crate) fn spawn(job: impl FnOnce() + Send + 'static) {
    let mut pool = lock(&POOL);
    pool.jobs.push_back(Box::new(job));
    let has_idle_thread = pool.jobs.len() <= pool.idle_threads;
    drop(pool);
    if has_idle_thread {
        HAS_JOB.notify_one();
    } else if let Err(cause) = start_thread(WORKER, || work(IDLE_LIMIT)) {
        eprintln!("A callback of Ibid waits for another one. {cause}");
    }
}

fn work(idle_limit: Duration) {
    loop {
        let mut pool = lock(&POOL);
        pool.idle_threads += 1;
        (pool, _) = HAS_JOB
            .wait_timeout_while(pool, idle_limit, |pool| pool.jobs.is_empty())
            .unwrap_or_else(PoisonError::into_inner);
        pool.idle_threads -= 1;
        let Some(job) = pool.jobs.pop_front() else { return };
        drop(pool);
        guarded("A handler", job);
    }
}

/// The Tokio runtime of the app, if there is one, whose timers and sockets a callback may use.
#[derive(Clone)]
pub(crate) struct AppRuntime(#[cfg(feature = "tokio")] Option<tokio::runtime::Handle>);

#[cfg(feature = "tokio")]
impl AppRuntime {
    pub fn current() -> Self {
        Self(tokio::runtime::Handle::try_current().ok())
    }

    pub fn or(self, other: &Self) -> Self {
        Self(self.0.or_else(|| other.0.clone()))
    }

    pub fn enter<T>(&self, code: impl FnOnce() -> T) -> T {
        let _entered = self.0.as_ref().map(tokio::runtime::Handle::enter);
        code()
    }

    /// Without the app's runtime, the future gets one of its own.
    pub fn block_on<F: Future>(&self, future: F) -> F::Output {
        if self.0.is_some() {
            return self.enter(|| block_on(future));
        }
        match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime.block_on(future),
            Err(cause) => {
                logger::error(format_args!("A handler runs without Tokio, whose runtime did not start: {cause}"));
                block_on(future)
            }
        }
    }
}

#[cfg(not(feature = "tokio"))]
impl AppRuntime {
    pub fn current() -> Self {
        Self()
    }

    pub fn or(self, _: &Self) -> Self {
        self
    }

    pub fn enter<T>(&self, code: impl FnOnce() -> T) -> T {
        code()
    }

    pub fn block_on<F: Future>(&self, future: F) -> F::Output {
        block_on(future)
    }
}

/// A channel for one result. If the sender is dropped first, the database has closed.
pub(crate) fn oneshot<T>() -> (Sender<T>, Receiver<T>) {
    let slot = Arc::new(Mutex::new(Slot::Waiting(None)));
    (Sender(Some(slot.clone())), Receiver(slot))
}

enum Slot<T> {
    Waiting(Option<Waker>),
    Ready(Result<T>),
}

pub(crate) struct Sender<T>(Option<Arc<Mutex<Slot<T>>>>);

impl<T> Sender<T> {
    /// Only the first result counts.
    pub fn send(&mut self, result: Result<T>) {
        let Some(slot) = self.0.take() else { return };
        let before = std::mem::replace(&mut *lock(&slot), Slot::Ready(result));
        if let Slot::Waiting(Some(waker)) = before {
            guarded("The waker of a future", || waker.wake());
        }
    }
}

impl<T> Drop for Sender<T> {
    fn drop(&mut self) {
        if self.0.is_some() {
            self.send(Err(DittoError::closed()));
        }
    }
}

pub(crate) struct Receiver<T>(Arc<Mutex<Slot<T>>>);

impl<T> Future for Receiver<T> {
    type Output = Result<T>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Result<T>> {
        let waiting = Slot::Waiting(Some(context.waker().clone()));
        let before = std::mem::replace(&mut *lock(&self.0), waiting);
        match before {
            Slot::Waiting(_) => Poll::Pending,
            Slot::Ready(result) => Poll::Ready(result),
        }
    }
}
