"""The exceptions, and their codes."""

import enum


class DittoError(Exception):
    """A failure that the library or the SDK reports. A later release may add to the codes of `ErrorCode`."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(str(code), message)
        self.code = str(code)
        self.message = message

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"


class AuthenticationError(DittoError):
    """A failed login."""

    is_rejected: bool = False
    """Whether the server has rejected the token, so that another attempt with it is useless."""

    client_info: str | None = None
    """The provider's JSON for the app."""


class ErrorCode(enum.StrEnum):
    """The kinds of failures. Each equals its text, which is the same in all SDKs."""

    ACTIVATION_LICENSE_TOKEN_VERIFICATION_FAILED = "activation/license-token-verification-failed"
    AUTHENTICATION_EXPIRATION_HANDLER_MISSING = "authentication/expiration-handler-missing"
    AUTHENTICATION_FAILED_TO_AUTHENTICATE = "authentication/failed-to-authenticate"
    CLUSTER_OUTCOME_UNKNOWN = "cluster/outcome-unknown"
    CLUSTER_UNAVAILABLE = "cluster/unavailable"
    ENCRYPTION_KEY_INVALID = "encryption/key-invalid"
    ENCRYPTION_KEY_REQUIRED = "encryption/key-required"
    ENCRYPTION_KEY_UNEXPECTED = "encryption/key-unexpected"
    ENCRYPTION_METADATA_CORRUPT = "encryption/metadata-corrupt"
    ENCRYPTION_UNSUPPORTED_SCHEME = "encryption/unsupported-scheme"
    INTERNAL = "internal"
    IO_ALREADY_EXISTS = "io/already-exists"
    IO_NOT_FOUND = "io/not-found"
    IO_OPERATION_FAILED = "io/operation-failed"
    IO_PERMISSION_DENIED = "io/permission-denied"
    PRESENCE_METADATA_INVALID = "presence/metadata-invalid"
    PRESENCE_METADATA_TOO_LARGE = "presence/metadata-too-large"
    QUERY_ARGUMENTS_INVALID = "query/arguments-invalid"
    QUERY_EVALUATION = "query/evaluation"
    QUERY_EXECUTION = "query/execution"
    QUERY_INVALID = "query/invalid"
    QUERY_PARAMETER = "query/parameter"
    QUERY_PERMISSION_DENIED = "query/permission-denied"
    QUERY_UNSUPPORTED = "query/unsupported"
    SDK_UNSUPPORTED = "sdk/unsupported"
    STORE_ATTACHMENT_FILE_NOT_FOUND = "store/attachment-file-not-found"
    STORE_ATTACHMENT_FILE_PERMISSION_DENIED = "store/attachment-file-permission-denied"
    STORE_ATTACHMENT_NOT_FOUND = "store/attachment-not-found"
    STORE_ATTACHMENT_TOKEN_INVALID = "store/attachment-token-invalid"
    STORE_BACKEND = "store/backend"
    STORE_CLOSED = "store/closed"
    STORE_CORRUPT = "store/corrupt"
    STORE_CRDT = "store/crdt"
    STORE_DOCUMENT_ID = "store/document-id"
    STORE_DOCUMENT_NOT_FOUND = "store/document-not-found"
    STORE_FAILED_TO_CREATE_ATTACHMENT = "store/failed-to-create-attachment"
    STORE_FAILED_TO_FETCH_ATTACHMENT = "store/failed-to-fetch-attachment"
    STORE_FORMAT = "store/format"
    STORE_PERSISTENCE_DIRECTORY_LOCKED = "store/persistence-directory-locked"
    STORE_QUOTA_EXCEEDED = "store/quota-exceeded"
    STORE_TRANSACTION_READ_ONLY = "store/transaction-read-only"
    STORE_TRANSACTION_TIMEOUT = "store/transaction-timeout"
    SYNC_PROTOCOL = "sync/protocol"
    SYNC_UNDELIVERED = "sync/undelivered"
    TRANSPORT_IDENTITY_REQUIRED = "transport/identity-required"
    TRANSPORT_LISTEN_FAILED = "transport/listen-failed"
    TRANSPORT_TLS_REQUIRED = "transport/tls-required"
    VALIDATION_INVALID = "validation/invalid"
    VALIDATION_INVALID_CBOR = "validation/invalid-cbor"
    VALIDATION_INVALID_JSON = "validation/invalid-json"
    VALIDATION_TYPE_MISMATCH = "validation/type-mismatch"
