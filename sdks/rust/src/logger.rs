//! The log of the process. Its lines go to the folder `ditto_logs` of the database, and to stderr. If the app has a
//! global subscriber of `tracing` when it opens a database, that takes the place of stderr.

use std::fmt::Display;
use std::panic::{self, AssertUnwindSafe};
use std::path::{self, Path};

use serde::{Deserialize, Serialize};

use crate::client::{Client, NONE};
use crate::codec::Fields;
use crate::error::Result;
use crate::observer::{HandlerSlot, Observer};

/// A slow callback loses the oldest lines beyond this number.
const WAITING_LINES: usize = 1000;

static CALLBACK: HandlerSlot = HandlerSlot::new();

/// How severe a line of the log is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum LogLevel {
    /// Something has failed.
    Error,
    /// Something needs attention.
    Warning,
    /// A notable event.
    #[default]
    Info,
    /// A detail for diagnosis.
    Debug,
    /// The finest detail.
    Verbose,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Settings {
    is_enabled: bool,
    minimum_level: LogLevel,
}

#[derive(Deserialize)]
struct Line {
    level: LogLevel,
    message: String,
}

/// Controls the log, which all databases of the process share.
#[derive(Debug)]
pub struct DittoLogger;

impl DittoLogger {
    /// Whether lines reach stderr and the callback.
    pub fn get_logging_enabled() -> bool {
        Self::settings().is_enabled
    }

    /// Turns the lines for stderr and the callback on or off.
    pub fn set_logging_enabled(enabled: bool) {
        Self::set("isEnabled", enabled);
    }

    /// The least severe level that reaches stderr and the callback.
    pub fn get_minimum_log_level() -> LogLevel {
        Self::settings().minimum_level
    }

    /// Sets the least severe level that reaches stderr and the callback.
    pub fn set_minimum_log_level(level: LogLevel) {
        Self::set("minimumLevel", level);
    }

    /// Also writes the lines to a text file, or no longer does.
    pub fn set_log_file(file: Option<&Path>) -> Result<()> {
        let file = file.map(path::absolute).transpose()?.unwrap_or_default();
        Client::of_process()?.call(c"log.set", Fields::new().with("file", file)).map(drop)
    }

    /// Passes each line to the callback, in place of the former one. A callback that lags by 1,000 lines loses some.
    pub fn set_custom_log_callback(callback: impl FnMut(LogLevel, &str) + Send + 'static) {
        CALLBACK.set(logged("Setting the log callback", observe(callback)));
    }

    /// Removes the callback.
    pub fn clear_custom_log_callback() {
        CALLBACK.set(None);
    }

    /// Adds a line of the app to the log.
    pub fn log(level: LogLevel, message: &str) {
        let line = Fields::new().with("level", level).with("message", message);
        if Client::of_process().and_then(|client| client.call(c"log.write", line)).is_err() {
            eprintln!("{level:?}: {message}");
        }
    }

    /// Writes the log to a new file as gzipped JSON lines, and returns the file's size.
    pub async fn export_to_file(file: impl AsRef<Path>) -> Result<u64> {
        let arguments = Fields::new().with("path", path::absolute(file)?);
        Client::of_process()?.request(c"log.export", arguments).await?.decode()
    }

    fn settings() -> Settings {
        let settings = Client::of_process().and_then(|client| client.call(c"log.get", NONE)?.decode());
        logged("Reading the log's settings", settings).unwrap_or_default()
    }

    fn set(name: &str, value: impl Serialize) {
        let outcome = Client::of_process().and_then(|client| client.call(c"log.set", Fields::new().with(name, value)));
        logged("Changing the log's settings", outcome);
    }
}

#[cfg(feature = "tracing")]
pub(crate) fn forward_to_tracing() -> Result<()> {
    use tracing::subscriber::NoSubscriber;

    static FORWARDER: std::sync::Mutex<Option<Observer>> = std::sync::Mutex::new(None);
    let mut forwarder = crate::executor::lock(&FORWARDER);
    // A new thread sees only the global subscriber, as the threads of callbacks do.
    let has_subscriber = || tracing::dispatcher::get_default(|subscriber| !subscriber.is::<NoSubscriber>());
    if forwarder.is_some() || !crate::executor::start_thread("ibid-probe", has_subscriber)?.join().unwrap_or(false) {
        return Ok(());
    }
    *forwarder = Some(observe(|level, message| match level {
        LogLevel::Error => tracing::error!(target: "ibid", "{message}"),
        LogLevel::Warning => tracing::warn!(target: "ibid", "{message}"),
        LogLevel::Info => tracing::info!(target: "ibid", "{message}"),
        LogLevel::Debug => tracing::debug!(target: "ibid", "{message}"),
        LogLevel::Verbose => tracing::trace!(target: "ibid", "{message}"),
    })?);
    Client::of_process()?.call(c"log.set", Fields::new().with("toStderr", false)).map(drop)
}

fn observe(mut callback: impl FnMut(LogLevel, &str) + Send + 'static) -> Result<Observer> {
    // The panic hook reports a panic. Logging it would call the callback again, without end.
    let handler = move |line: Line| drop(panic::catch_unwind(AssertUnwindSafe(|| callback(line.level, &line.message))));
    Observer::start(&Client::of_process()?, c"log.observe", WAITING_LINES, handler)
}

pub(crate) fn error(message: impl Display) {
    DittoLogger::log(LogLevel::Error, &message.to_string());
}

pub(crate) fn warning(message: impl Display) {
    DittoLogger::log(LogLevel::Warning, &message.to_string());
}

/// Logs a failure of a function that returns no `Result` in Ditto's API.
pub(crate) fn logged<T>(operation: &str, result: Result<T>) -> Option<T> {
    result.inspect_err(|cause| error(format_args!("{operation} failed: {cause}"))).ok()
}
