//! The functions of `ibid.h` and of the system behind safe signatures. No other module has `unsafe` code.
//!
//! The library is loaded at run time, because Cargo passes no run path from a dependency to an app's binary. Any thread
//! may call its functions, and a stale handle is an error. They copy their input before they return, and never call
//! Rust, so no panic can unwind into C.
#![allow(unsafe_code)]

use std::error::Error as _;
use std::ffi::{CStr, c_char, c_void};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::{env, ptr, slice};

use crate::error::{DittoError, Result};

const REPLY: i32 = 0;
const ERROR: i32 = 1;
const EVENT: i32 = 2;
const PENDING: i32 = 3;

#[repr(C)]
struct Bytes {
    data: *mut u8,
    length: usize,
}

type Start = unsafe extern "C" fn(u64, u64, *const c_char, *const u8, usize, *mut Bytes) -> i32;

struct Library {
    file: PathBuf,
    set_heap_limit: unsafe extern "C" fn(u64, *mut Bytes) -> i32,
    queue_open: unsafe extern "C" fn(*mut u64, *mut Bytes) -> i32,
    queue_close: extern "C" fn(u64),
    call: unsafe extern "C" fn(u64, *const c_char, *const u8, usize, *mut Bytes) -> i32,
    send: Start,
    watch: Start,
    cancel: extern "C" fn(u64, u64),
    next: unsafe extern "C" fn(u64, i32, *mut u64, *mut Bytes) -> i32,
    free: unsafe extern "C" fn(*mut c_void),
}

impl Library {
    /// A failure is not remembered, so an app may install the library and try again.
    fn get() -> Result<&'static Self> {
        static LOADED: OnceLock<Library> = OnceLock::new();
        if let Some(library) = LOADED.get() {
            return Ok(library);
        }
        let file = find_library();
        let library = Self::load(&file).map_err(|error| {
            // Only the source has the loader's own message.
            let cause = error.source().unwrap_or(&error);
            DittoError::new(
                "sdk/unsupported",
                format!(
                    "Loading Ibid's native library failed: {cause}. Unpack ibid-native-{}-{}, and build with its folder \
                     in IBID_NATIVE. Or copy the library into the folder of this program, or set IBID_LIBRARY to its path",
                    env!("CARGO_PKG_VERSION"),
                    env!("IBID_PLATFORM")
                ),
            )
        })?;
        Ok(LOADED.get_or_init(|| library))
    }

    fn load(file: &Path) -> Result<Self, libloading::Error> {
        // SAFETY: Loading libibid starts nothing, and the fields have the signatures of ibid.h. The library is never
        // unloaded, so the pointers stay valid.
        unsafe {
            let library = Box::leak(Box::new(libloading::Library::new(file)?));
            Ok(Self {
                file: file.to_owned(),
                set_heap_limit: *library.get(c"ibid_set_heap_limit")?,
                queue_open: *library.get(c"ibid_queue_open")?,
                queue_close: *library.get(c"ibid_queue_close")?,
                call: *library.get(c"ibid_call")?,
                send: *library.get(c"ibid_send")?,
                watch: *library.get(c"ibid_watch")?,
                cancel: *library.get(c"ibid_cancel")?,
                next: *library.get(c"ibid_next")?,
                free: *library.get(c"ibid_free")?,
            })
        }
    }

    /// Runs a function that may store bytes, and copies them.
    fn receive(&self, function: impl FnOnce(*mut Bytes) -> i32) -> Outcome {
        let mut bytes = Bytes { data: ptr::null_mut(), length: 0 };
        let status = function(&raw mut bytes);
        let mut message = Vec::new();
        if !bytes.data.is_null() {
            // SAFETY: The library has stored a buffer of this length, which the receiver owns and frees once.
            unsafe {
                message.extend_from_slice(slice::from_raw_parts(bytes.data, bytes.length));
                (self.free)(bytes.data.cast());
            }
        }
        match status {
            REPLY | EVENT => Outcome::Message(Ok(message)),
            ERROR => Outcome::Message(Err(DittoError::decode(&message))),
            PENDING => Outcome::Pending,
            _ => Outcome::Closed,
        }
    }
}

/// A bare file name leaves the search to the system's loader.
fn find_library() -> PathBuf {
    if let Some(chosen) = chosen_library() {
        return chosen;
    }
    let name = libloading::library_filename("ibid");
    let program = env::current_exe().ok();
    let folder = program.as_deref().and_then(Path::parent);
    let above = folder.and_then(folder_of_programs);
    let mut files = folder.into_iter().chain(above).map(|folder| folder.join(&name)).chain(library_of_build());
    files.find(|file| file.is_file()).unwrap_or_else(|| name.clone().into())
}

/// Cargo puts examples into `examples`, and tests into `build/PACKAGE/HASH/out`, both within the folder of the programs.
fn folder_of_programs(folder: &Path) -> Option<&Path> {
    if folder.ends_with("examples") {
        return folder.parent();
    }
    folder.ancestors().nth(3).filter(|build| build.ends_with("build") && folder.ends_with("out"))?.parent()
}

fn chosen_library() -> Option<PathBuf> {
    env::var_os("IBID_LIBRARY").filter(|path| !path.is_empty()).map(PathBuf::from)
}

/// The file that the build has copied. A program that was moved without that copy, as by `cargo install`, uses it.
fn library_of_build() -> Option<PathBuf> {
    Some(Path::new(env!("IBID_LIBRARY_FOLDER")).join(libloading::library_filename("ibid")))
        .filter(|it| it.is_absolute())
}

/// Returns a warning if the program runs only because it is on the machine that has built it.
pub(crate) fn missing_copy() -> Option<String> {
    let file = library_of_build().filter(|file| Library::get().is_ok_and(|library| library.file == *file))?;
    let is_beside_program = env::current_exe().is_ok_and(|program| program.parent() == file.parent());
    (chosen_library().is_none() && !is_beside_program).then(|| {
        format!("This program needs {}, where it was built. To ship it, copy that file into its folder", file.display())
    })
}

/// Runs code while this thread blocks all signals but those of its own faults. A new thread inherits that.
#[cfg(unix)]
pub(crate) fn with_signals_blocked<T>(code: impl FnOnce() -> T) -> T {
    use libc::{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP, sigset_t};

    // SAFETY: Zero bytes are a valid set, and the pointers are valid during the calls.
    let before = unsafe {
        let (mut blocked, mut before): (sigset_t, sigset_t) = std::mem::zeroed();
        libc::sigfillset(&raw mut blocked);
        for fault in [SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP] {
            libc::sigdelset(&raw mut blocked, fault);
        }
        libc::pthread_sigmask(libc::SIG_BLOCK, &raw const blocked, &raw mut before);
        before
    };
    let value = code();
    // SAFETY: The set is valid during the call, and the other pointer may be null.
    unsafe { libc::pthread_sigmask(libc::SIG_SETMASK, &raw const before, ptr::null_mut()) };
    value
}

#[cfg(not(unix))]
pub(crate) fn with_signals_blocked<T>(code: impl FnOnce() -> T) -> T {
    code()
}

pub(crate) fn set_heap_limit(bytes: u64) -> Result<()> {
    let library = Library::get()?;
    // SAFETY: The pointer is valid during the call.
    library.receive(|error| unsafe { (library.set_heap_limit)(bytes, error) }).into_result().map(drop)
}

pub(crate) enum Outcome {
    /// A reply, an event or an error.
    Message(Result<Vec<u8>>),
    /// The messages will come through the queue.
    Pending,
    Closed,
}

impl Outcome {
    fn into_result(self) -> Result<Vec<u8>> {
        match self {
            Self::Message(message) => message,
            Self::Pending => Ok(Vec::new()),
            Self::Closed => Err(DittoError::closed()),
        }
    }
}

/// One client of the library's calls.
pub(crate) struct Queue {
    library: &'static Library,
    handle: u64,
}

impl Queue {
    pub fn open() -> Result<Self> {
        let library = Library::get()?;
        let mut handle = 0;
        // SAFETY: Both pointers are valid during the call.
        library.receive(|error| unsafe { (library.queue_open)(&raw mut handle, error) }).into_result()?;
        Ok(Self { library, handle })
    }

    pub fn call(&self, method: &CStr, request: &[u8]) -> Result<Vec<u8>> {
        // SAFETY: The pointers are valid during the call, and the method ends with a zero byte.
        let call = |answer| unsafe {
            (self.library.call)(self.handle, method.as_ptr(), request.as_ptr(), request.len(), answer)
        };
        self.library.receive(call).into_result()
    }

    /// Never blocks. A read by id may be answered at once.
    pub fn send(&self, id: u64, method: &CStr, request: &[u8]) -> Outcome {
        self.start(self.library.send, id, method, request)
    }

    /// Blocks until the engine has checked the watch.
    pub fn watch(&self, id: u64, method: &CStr, request: &[u8]) -> Result<()> {
        self.start(self.library.watch, id, method, request).into_result().map(drop)
    }

    fn start(&self, function: Start, id: u64, method: &CStr, request: &[u8]) -> Outcome {
        // SAFETY: The pointers are valid during the call, and the method ends with a zero byte.
        let start =
            |answer| unsafe { function(self.handle, id, method.as_ptr(), request.as_ptr(), request.len(), answer) };
        self.library.receive(start)
    }

    pub fn cancel(&self, id: u64) {
        (self.library.cancel)(self.handle, id);
    }

    /// Waits for the next message, and returns it with the id of its call.
    pub fn next(&self) -> (u64, Outcome) {
        let mut id = 0;
        // SAFETY: Both pointers are valid during the call.
        let outcome =
            self.library.receive(|message| unsafe { (self.library.next)(self.handle, -1, &raw mut id, message) });
        (id, outcome)
    }

    pub fn close(&self) {
        (self.library.queue_close)(self.handle);
    }
}

impl Drop for Queue {
    fn drop(&mut self) {
        self.close();
    }
}
