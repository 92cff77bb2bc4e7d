package io.ibid.core.error;

/** The stable codes of {@link IbidException}. Users, HTTP bodies and the SDK see a code's text, which never changes. */
public enum ErrorCode {
    QUERY_INVALID("query/invalid"),
    QUERY_EVALUATION("query/evaluation"),
    QUERY_EXECUTION("query/execution"),
    QUERY_UNSUPPORTED("query/unsupported"),
    QUERY_PARAMETER("query/parameter"),
    QUERY_ARGUMENTS_INVALID("query/arguments-invalid"),
    PERMISSION_DENIED("query/permission-denied"),
    STORE_BACKEND("store/backend"),
    /** The write would exceed the database's disk quota, and has had no effect. */
    STORE_QUOTA("store/quota-exceeded"),

    STORE_CLOSED("store/closed"),
    STORE_CRDT("store/crdt"),
    STORE_CORRUPT("store/corrupt"),
    STORE_FORMAT("store/format"),
    STORE_DOCUMENT_ID("store/document-id"),
    STORE_DOCUMENT_NOT_FOUND("store/document-not-found"),
    STORE_DIRECTORY_LOCKED("store/persistence-directory-locked"),
    STORE_TRANSACTION_READ_ONLY("store/transaction-read-only"),
    STORE_TRANSACTION_TIMEOUT("store/transaction-timeout"),
    STORE_ATTACHMENT_FILE_NOT_FOUND("store/attachment-file-not-found"),
    STORE_ATTACHMENT_FILE_PERMISSION_DENIED("store/attachment-file-permission-denied"),
    STORE_ATTACHMENT_NOT_FOUND("store/attachment-not-found"),
    STORE_ATTACHMENT_TOKEN_INVALID("store/attachment-token-invalid"),
    STORE_FAILED_TO_CREATE_ATTACHMENT("store/failed-to-create-attachment"),
    STORE_FAILED_TO_FETCH_ATTACHMENT("store/failed-to-fetch-attachment"),
    ENCRYPTION_KEY_REQUIRED("encryption/key-required"),
    ENCRYPTION_KEY_UNEXPECTED("encryption/key-unexpected"),
    ENCRYPTION_KEY_INVALID("encryption/key-invalid"),
    ENCRYPTION_UNSUPPORTED_SCHEME("encryption/unsupported-scheme"),
    ENCRYPTION_METADATA_CORRUPT("encryption/metadata-corrupt"),
    IO_ALREADY_EXISTS("io/already-exists"),
    IO_NOT_FOUND("io/not-found"),
    IO_OPERATION_FAILED("io/operation-failed"),
    IO_PERMISSION_DENIED("io/permission-denied"),
    SYNC_PROTOCOL("sync/protocol"),
    /** Work has not reached a remote peer, so a wait for it or the deletion of its database has failed. */
    SYNC_UNDELIVERED("sync/undelivered"),
    TRANSPORT_LISTEN_FAILED("transport/listen-failed"),
    TRANSPORT_IDENTITY_REQUIRED("transport/identity-required"),
    TRANSPORT_TLS_REQUIRED("transport/tls-required"),
    AUTHENTICATION_FAILED("authentication/failed-to-authenticate"),
    EXPIRATION_HANDLER_MISSING("authentication/expiration-handler-missing"),
    LICENSE_INVALID("activation/license-token-verification-failed"),
    METADATA_INVALID("presence/metadata-invalid"),
    METADATA_TOO_LARGE("presence/metadata-too-large"),
    /**
     * The database has no working leader. A write that fails with this code has certainly not entered the log, and may
     * be repeated.
     */
    CLUSTER_UNAVAILABLE("cluster/unavailable"),
    /** A write may or may not have entered the log. Repeating it could apply it twice. */
    CLUSTER_OUTCOME_UNKNOWN("cluster/outcome-unknown"),
    VALIDATION("validation/invalid"),
    INVALID_CBOR("validation/invalid-cbor"),
    INVALID_JSON("validation/invalid-json"),
    TYPE_MISMATCH("validation/type-mismatch"),
    SDK_UNSUPPORTED("sdk/unsupported");

    private final String text;

    ErrorCode(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
