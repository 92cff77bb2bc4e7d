//! The error of every call, with a stable code and a kind to match on.

use std::{fmt, io};

use serde::Deserialize;

use crate::codec;

/// The result of a call.
pub type Result<T, E = DittoError> = std::result::Result<T, E>;

/// A call has failed. The message names the operation, the object and the cause.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct DittoError {
    code: String,
    message: String,
    #[serde(skip)]
    pub(crate) client_info: Option<String>,
    #[serde(skip)]
    pub(crate) is_login_rejected: bool,
}

impl DittoError {
    pub(crate) fn new(code: &str, message: impl ToString) -> Self {
        Self { code: code.to_owned(), message: message.to_string(), client_info: None, is_login_rejected: false }
    }

    pub(crate) fn closed() -> Self {
        Self::new("store/closed", "The database is closed")
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.kind() == ErrorKind::ReleasedDittoInstance
    }

    /// A function of the library that takes no request reports its error in JSON.
    pub(crate) fn decode(error: &[u8]) -> Self {
        serde_json::from_slice(error).or_else(|_| codec::decode(error)).unwrap_or_else(Self::unreadable)
    }

    pub(crate) fn unreadable(cause: codec::Error) -> Self {
        Self::new("internal", format_args!("A message of Ibid's native library is unreadable: {cause}"))
    }

    /// The code, such as `query/invalid`. It is the same in all of Ibid's SDKs, and never changes.
    pub fn code(&self) -> &str {
        &self.code
    }

    /// The kind that the code belongs to.
    pub fn kind(&self) -> ErrorKind {
        use CoreApiErrorKind::*;
        ErrorKind::CoreApi(match self.code() {
            "activation/license-token-verification-failed" => return ErrorKind::License,
            "authentication/failed-to-authenticate" => return ErrorKind::Authentication,
            "store/closed" => return ErrorKind::ReleasedDittoInstance,
            "authentication/expiration-handler-missing" => AuthenticationExpirationHandlerMissing,
            "query/arguments-invalid" => DqlInvalidQueryArgs,
            "query/evaluation" => DqlEvaluationError,
            "query/invalid" => DqlQueryCompilation,
            "query/parameter" => ParameterQuery,
            "query/unsupported" => DqlUnsupported,
            "io/already-exists" => IoAlreadyExists,
            "io/not-found" => IoNotFound,
            "io/permission-denied" => IoPermissionDenied,
            "store/document-id" => StoreDocumentId,
            "store/document-not-found" => StoreDocumentNotFound,
            "store/persistence-directory-locked" => LockedDittoWorkingDirectory,
            "store/transaction-read-only" => StoreTransactionReadOnly,
            "store/transaction-timeout" => StoreTransactionTimeout,
            code if code.starts_with("store/") && code.contains("attachment") => StoreAttachment,
            code => match code.split('/').next() {
                Some("encryption") => Encryption,
                Some("io") => IoOperationFailed,
                Some("presence") => Presence,
                Some("query") => StoreQuery,
                Some("sdk") => Unsupported,
                Some("store" | "cluster") => StoreDatabase,
                Some("transport" | "sync") => Transport,
                Some("validation") => return ErrorKind::InvalidInput,
                _ => return ErrorKind::Internal,
            },
        })
    }

    /// The JSON that the identity provider has sent with a failed login.
    pub fn client_info(&self) -> Option<&str> {
        self.client_info.as_deref()
    }

    /// Whether the server has rejected a login's token. After another failure the same token may succeed later.
    pub fn is_login_rejected(&self) -> bool {
        self.is_login_rejected
    }
}

impl fmt::Display for DittoError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl std::error::Error for DittoError {}

impl From<io::Error> for DittoError {
    fn from(cause: io::Error) -> Self {
        let code = match cause.kind() {
            io::ErrorKind::AlreadyExists => "io/already-exists",
            io::ErrorKind::NotFound => "io/not-found",
            io::ErrorKind::PermissionDenied => "io/permission-denied",
            _ => "io/operation-failed",
        };
        Self::new(code, cause)
    }
}

impl From<serde_json::Error> for DittoError {
    fn from(cause: serde_json::Error) -> Self {
        Self::new("validation/invalid-json", cause)
    }
}

/// What kind of failure a [`DittoError`] is. Its [code](DittoError::code) tells more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ErrorKind {
    /// A login has failed.
    Authentication,
    /// The database has failed, or has rejected the call.
    CoreApi(CoreApiErrorKind),
    /// Ibid has a bug, or the code is newer than this crate.
    Internal,
    /// An argument is invalid, or a value does not fit its type.
    InvalidInput,
    /// The licence token is blank.
    License,
    /// The database is closed.
    ReleasedDittoInstance,
}

/// Why the database has failed, or has rejected a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum CoreApiErrorKind {
    /// Sync with a server was started without an expiration handler.
    AuthenticationExpirationHandlerMissing,
    /// Evaluating an expression has failed.
    DqlEvaluationError,
    /// A statement's arguments are invalid.
    DqlInvalidQueryArgs,
    /// A statement is not valid DQL.
    DqlQueryCompilation,
    /// A statement is not supported in that place, such as in a subscription.
    DqlUnsupported,
    /// The encryption key is missing, unexpected or wrong.
    Encryption,
    /// The file exists already.
    IoAlreadyExists,
    /// The file or its folder does not exist.
    IoNotFound,
    /// Another operation on a file has failed.
    IoOperationFailed,
    /// The process may not use the file.
    IoPermissionDenied,
    /// The database is open elsewhere.
    LockedDittoWorkingDirectory,
    /// A placeholder of a statement has no value.
    ParameterQuery,
    /// A peer's metadata is invalid or too large.
    Presence,
    /// Creating, fetching or reading an attachment has failed.
    StoreAttachment,
    /// The store has failed, is full or is damaged.
    StoreDatabase,
    /// A document's id is invalid.
    StoreDocumentId,
    /// A save has found no document.
    StoreDocumentNotFound,
    /// Running a statement has failed, or the login does not permit it.
    StoreQuery,
    /// A read-only transaction has tried to write.
    StoreTransactionReadOnly,
    /// The transaction was rolled back for being idle.
    StoreTransactionTimeout,
    /// A transport cannot start, or a peer has broken the protocol.
    Transport,
    /// The native library is missing, or lacks the feature.
    Unsupported,
}
