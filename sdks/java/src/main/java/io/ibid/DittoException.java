package io.ibid;

import io.ibid.DittoException.StoreExceptionReason;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.login.LoginRejectedException;
import java.io.Serializable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The failure of an operation. The message names the object that failed, and {@link #getCode} returns a stable code for
 * programs. Each exception is an instance of a nested class, whose {@code getReason()} expresses the code as a type for
 * use in a switch.
 */
public abstract sealed class DittoException extends DittoError {
    private static final long serialVersionUID = 1L;

    private final String code;

    DittoException(String code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /**
     * Returns the code, which consists of a group and a name, such as {@code query/invalid} or {@code store/closed}.
     */
    public String getCode() {
        return code;
    }

    /** Converts an exception of the engine to the API's. Any other exception is a bug, and is rethrown unchanged. */
    static DittoException of(RuntimeException cause) {
        if (cause instanceof CompletionException wrapped && wrapped.getCause() instanceof RuntimeException inner) {
            return of(inner);
        }
        if (!(cause instanceof IbidException known)) {
            throw cause;
        }
        return of(known.code().text(), String.valueOf(known.getMessage()), cause);
    }

    static DittoException of(String code, String message, @Nullable Throwable cause) {
        return switch (code.substring(0, code.indexOf('/'))) {
            case "query", "store", "cluster" -> new StoreException(code, message, cause);
            case "transport", "sync" -> new TransportException(code, message, cause);
            case "validation" -> new ValidationException(code, message, cause);
            case "activation" -> new ActivationException(code, message, cause);
            case "authentication" -> new AuthenticationException(code, message, cause);
            case "presence" -> new PresenceException(code, message, cause);
            case "encryption" -> new EncryptionException(code, message, cause);
            case "io" -> new IoException(code, message, cause);
            case "sdk" -> new UnsupportedException(code, message, cause);
            default -> new UnknownException(code, message, cause);
        };
    }

    /** An error of the licence token, which Ibid never needs: codes {@code activation/…}. */
    public static final class ActivationException extends DittoException {
        private static final long serialVersionUID = 1L;

        ActivationException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public ActivationExceptionReason getReason() {
            return new ActivationExceptionReason.LicenseTokenVerificationFailed();
        }
    }

    /** Why an activation failed. */
    public sealed interface ActivationExceptionReason extends Serializable {
        record LicenseTokenExpired() implements ActivationExceptionReason {}

        record LicenseTokenUnsupportedFutureVersion() implements ActivationExceptionReason {}

        record LicenseTokenVerificationFailed() implements ActivationExceptionReason {}

        record NotActivated() implements ActivationExceptionReason {}

        record Unnecessary() implements ActivationExceptionReason {}
    }

    /** An error of a login: codes {@code authentication/…}. */
    public static final class AuthenticationException extends DittoException {
        private static final long serialVersionUID = 1L;

        AuthenticationException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public AuthenticationExceptionReason getReason() {
            return getCode().endsWith("/expiration-handler-missing")
                    ? new AuthenticationExceptionReason.ExpirationHandlerMissing()
                    : new AuthenticationExceptionReason.FailedToAuthenticate();
        }

        /**
         * Returns whether the server has responded and rejected the login. Otherwise another attempt with the same
         * token may succeed.
         */
        public boolean isRejected() {
            return getCause() instanceof LoginRejectedException;
        }
    }

    /** Why a login failed. */
    public sealed interface AuthenticationExceptionReason extends Serializable {
        record ExpirationHandlerMissing() implements AuthenticationExceptionReason {}

        record FailedToAuthenticate() implements AuthenticationExceptionReason {}
    }

    /** The key does not fit the database: codes {@code encryption/…}. No data was changed. */
    public static final class EncryptionException extends DittoException {
        private static final long serialVersionUID = 1L;

        EncryptionException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public EncryptionExceptionReason getReason() {
            return switch (getCode()) {
                case "encryption/key-required" -> new EncryptionExceptionReason.KeyRequired();
                case "encryption/key-unexpected" -> new EncryptionExceptionReason.KeyUnexpected();
                case "encryption/key-invalid" -> new EncryptionExceptionReason.KeyInvalid();
                case "encryption/unsupported-scheme" -> new EncryptionExceptionReason.UnsupportedScheme();
                default -> new EncryptionExceptionReason.MetadataCorrupt();
            };
        }
    }

    /** Why a database does not open with the given key, or without one. */
    public sealed interface EncryptionExceptionReason extends Serializable {
        /** The database is encrypted, and no key was given. */
        record KeyRequired() implements EncryptionExceptionReason {}

        /** A key was given for a database that is not encrypted; see {@link DittoFactory#changeEncryptionKey}. */
        record KeyUnexpected() implements EncryptionExceptionReason {}

        /** The database has another key. */
        record KeyInvalid() implements EncryptionExceptionReason {}

        /** A newer version has encrypted the database. */
        record UnsupportedScheme() implements EncryptionExceptionReason {}

        /** The file {@code ibid_encryption} is damaged or missing. */
        record MetadataCorrupt() implements EncryptionExceptionReason {}
    }

    /** The instance cannot continue: codes {@code internal/…}. */
    public static final class FatalException extends DittoException {
        private static final long serialVersionUID = 1L;

        FatalException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public FatalExceptionReason getReason() {
            return new FatalExceptionReason.Internal();
        }
    }

    /** Why the instance cannot continue. */
    public sealed interface FatalExceptionReason extends Serializable {
        record Internal() implements FatalExceptionReason {}
    }

    /** An error with a file of the application: codes {@code io/…}. */
    public static final class IoException extends DittoException {
        private static final long serialVersionUID = 1L;

        IoException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public IoExceptionReason getReason() {
            return switch (getCode()) {
                case "io/already-exists" -> new IoExceptionReason.AlreadyExists();
                case "io/not-found" -> new IoExceptionReason.NotFound();
                case "io/permission-denied" -> new IoExceptionReason.PermissionDenied();
                default -> new IoExceptionReason.OperationFailed();
            };
        }
    }

    /** Why a file operation failed. */
    public sealed interface IoExceptionReason extends Serializable {
        record AlreadyExists() implements IoExceptionReason {}

        record NotFound() implements IoExceptionReason {}

        record OperationFailed() implements IoExceptionReason {}

        record PermissionDenied() implements IoExceptionReason {}
    }

    /** An error with presence or its metadata: codes {@code presence/…}. */
    public static final class PresenceException extends DittoException {
        private static final long serialVersionUID = 1L;

        PresenceException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public PresenceExceptionReason getReason() {
            return getCode().equals("presence/metadata-too-large")
                    ? new PresenceExceptionReason.MetadataTooLarge()
                    : new PresenceExceptionReason.MetadataInvalid();
        }
    }

    /** Why the metadata was rejected. */
    public sealed interface PresenceExceptionReason extends Serializable {
        record MetadataInvalid() implements PresenceExceptionReason {}

        record MetadataTooLarge() implements PresenceExceptionReason {}
    }

    /** An error of a statement, a document or the store: codes {@code query/…} and {@code store/…}. */
    public static final class StoreException extends DittoException {
        private static final long serialVersionUID = 1L;

        StoreException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public StoreExceptionReason getReason() {
            return StoreReasons.of(getCode());
        }
    }

    /** Why a statement or an operation of the store failed. This version does not use all of these reasons. */
    public sealed interface StoreExceptionReason extends Serializable {
        record AttachmentCopyTargetAlreadyExists() implements StoreExceptionReason {}

        record AttachmentDataRetrievalError() implements StoreExceptionReason {}

        record AttachmentFileCopyError() implements StoreExceptionReason {}

        record AttachmentFileNotFound() implements StoreExceptionReason {}

        record AttachmentFilePermissionDenied() implements StoreExceptionReason {}

        record AttachmentNotFound() implements StoreExceptionReason {}

        record AttachmentTokenInvalid() implements StoreExceptionReason {}

        record BackendError() implements StoreExceptionReason {}

        record Closed() implements StoreExceptionReason {}

        record CrdtError() implements StoreExceptionReason {}

        record DocumentContentEncodingFailed() implements StoreExceptionReason {}

        record DocumentId() implements StoreExceptionReason {}

        record DocumentNotFound() implements StoreExceptionReason {}

        record FailedToCopyAttachment() implements StoreExceptionReason {}

        record FailedToCreateAttachment() implements StoreExceptionReason {}

        record FailedToDecodeCounter() implements StoreExceptionReason {}

        record FailedToDecodeData() implements StoreExceptionReason {}

        record FailedToDecodeDocument() implements StoreExceptionReason {}

        record FailedToDecodeValue() implements StoreExceptionReason {}

        record FailedToEncodeValue() implements StoreExceptionReason {}

        record FailedToFetchAttachment() implements StoreExceptionReason {}

        record FailedToGetDocumentData() implements StoreExceptionReason {}

        record FailedToGetDocumentIDData() implements StoreExceptionReason {}

        record FailedToInitializeDittoDirectory() implements StoreExceptionReason {}

        record InvalidCrdtType() implements StoreExceptionReason {}

        record InvalidDocumentStructure() implements StoreExceptionReason {}

        record PersistenceDirectoryLocked() implements StoreExceptionReason {}

        record QueryArgumentsInvalid() implements StoreExceptionReason {}

        record QueryEvaluation() implements StoreExceptionReason {}

        record QueryExecution() implements StoreExceptionReason {}

        record QueryInvalid() implements StoreExceptionReason {}

        record QueryNotSupported() implements StoreExceptionReason {}

        record QueryParameter() implements StoreExceptionReason {}

        record TransactionReadOnly() implements StoreExceptionReason {}

        record TransactionTimeout() implements StoreExceptionReason {}
    }

    /** An error of a connection to other peers: codes {@code transport/…} and {@code sync/…}. */
    public static final class TransportException extends DittoException {
        private static final long serialVersionUID = 1L;

        TransportException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public TransportExceptionReason getReason() {
            return switch (getCode()) {
                case "transport/listen-failed" -> new TransportExceptionReason.ListenFailed();
                case "transport/identity-required" -> new TransportExceptionReason.IdentityRequired();
                case "transport/tls-required" -> new TransportExceptionReason.TlsRequired();
                default -> new TransportExceptionReason.Failed();
            };
        }
    }

    /** Why a connection failed. */
    public sealed interface TransportExceptionReason extends Serializable {
        record ListenFailed() implements TransportExceptionReason {}

        record IdentityRequired() implements TransportExceptionReason {}

        record TlsRequired() implements TransportExceptionReason {}

        record Failed() implements TransportExceptionReason {}
    }

    /** An unexpected error. */
    public static final class UnknownException extends DittoException {
        private static final long serialVersionUID = 1L;

        UnknownException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public UnknownExceptionReason getReason() {
            return new UnknownExceptionReason.Unknown();
        }
    }

    /** The reason of an unexpected error. */
    public sealed interface UnknownExceptionReason extends Serializable {
        record Unknown() implements UnknownExceptionReason {}
    }

    /** This version does not support the operation: {@code sdk/unsupported}. */
    public static final class UnsupportedException extends DittoException {
        private static final long serialVersionUID = 1L;

        UnsupportedException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public UnsupportedExceptionReason getReason() {
            return new UnsupportedExceptionReason.Unsupported();
        }
    }

    /** Why the operation is not supported. */
    public sealed interface UnsupportedExceptionReason extends Serializable {
        record Unsupported() implements UnsupportedExceptionReason {}
    }

    /** A value or a setting is invalid: codes {@code validation/…}. */
    public static final class ValidationException extends DittoException {
        private static final long serialVersionUID = 1L;

        ValidationException(String code, String message, @Nullable Throwable cause) {
            super(code, message, cause);
        }

        /** Returns the reason, as a type for use in a switch. */
        public ValidationExceptionReason getReason() {
            return switch (getCode()) {
                case "validation/depth-limit-exceeded" -> new ValidationExceptionReason.DepthLimitExceeded();
                case "validation/invalid-cbor" -> new ValidationExceptionReason.InvalidCbor();
                case "validation/invalid-json" -> new ValidationExceptionReason.InvalidJson();
                case "validation/not-a-dictionary" -> new ValidationExceptionReason.NotADictionary();
                case "validation/not-json-compatible" -> new ValidationExceptionReason.NotJsonCompatible();
                case "validation/size-limit-exceeded" -> new ValidationExceptionReason.SizeLimitExceeded();
                case "validation/type-mismatch" -> new ValidationExceptionReason.TypeMismatch();
                default -> new ValidationExceptionReason.Invalid();
            };
        }

        /** Creates the exception for a value that does not have the requested type. */
        public static ValidationException typeMismatch(String message) {
            return new ValidationException("validation/type-mismatch", message, null);
        }

        /** Creates the exception for a string that is not valid JSON. */
        public static ValidationException invalidJson(RuntimeException cause) {
            return new ValidationException("validation/invalid-json", String.valueOf(cause.getMessage()), cause);
        }

        /** Creates the exception for bytes that are not valid CBOR. */
        public static ValidationException invalidCbor(RuntimeException cause) {
            return new ValidationException("validation/invalid-cbor", String.valueOf(cause.getMessage()), cause);
        }
    }

    /** Why a value or a setting is invalid. */
    public sealed interface ValidationExceptionReason extends Serializable {
        record DepthLimitExceeded() implements ValidationExceptionReason {}

        record InvalidCbor() implements ValidationExceptionReason {}

        record InvalidJson() implements ValidationExceptionReason {}

        record NotADictionary() implements ValidationExceptionReason {}

        record NotJsonCompatible() implements ValidationExceptionReason {}

        record SizeLimitExceeded() implements ValidationExceptionReason {}

        record TypeMismatch() implements ValidationExceptionReason {}

        record Invalid() implements ValidationExceptionReason {}
    }

    /** Maps the error codes of the store and of statements to their reasons. */
    private static final class StoreReasons {

        static StoreExceptionReason of(String code) {
            return switch (code) {
                case "io/already-exists" -> new StoreExceptionReason.AttachmentCopyTargetAlreadyExists();
                case "store/attachment-file-not-found" -> new StoreExceptionReason.AttachmentFileNotFound();
                case "store/attachment-file-permission-denied" ->
                    new StoreExceptionReason.AttachmentFilePermissionDenied();
                case "store/attachment-not-found" -> new StoreExceptionReason.AttachmentNotFound();
                case "store/attachment-token-invalid" -> new StoreExceptionReason.AttachmentTokenInvalid();
                case "store/closed" -> new StoreExceptionReason.Closed();
                case "store/crdt" -> new StoreExceptionReason.CrdtError();
                case "store/document-id" -> new StoreExceptionReason.DocumentId();
                case "store/document-not-found" -> new StoreExceptionReason.DocumentNotFound();
                case "store/failed-to-create-attachment" -> new StoreExceptionReason.FailedToCreateAttachment();
                case "store/failed-to-fetch-attachment" -> new StoreExceptionReason.FailedToFetchAttachment();
                case "store/format" -> new StoreExceptionReason.FailedToInitializeDittoDirectory();
                case "store/persistence-directory-locked" -> new StoreExceptionReason.PersistenceDirectoryLocked();
                case "query/arguments-invalid" -> new StoreExceptionReason.QueryArgumentsInvalid();
                case "query/evaluation" -> new StoreExceptionReason.QueryEvaluation();
                case "query/execution", "query/permission-denied" -> new StoreExceptionReason.QueryExecution();
                case "query/invalid" -> new StoreExceptionReason.QueryInvalid();
                case "query/unsupported" -> new StoreExceptionReason.QueryNotSupported();
                case "query/parameter" -> new StoreExceptionReason.QueryParameter();
                case "store/transaction-read-only" -> new StoreExceptionReason.TransactionReadOnly();
                case "store/transaction-timeout" -> new StoreExceptionReason.TransactionTimeout();
                default -> new StoreExceptionReason.BackendError();
            };
        }
    }
}
