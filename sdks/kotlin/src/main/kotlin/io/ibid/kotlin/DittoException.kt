package io.ibid.kotlin

import io.ibid.kotlin.serialization.DittoCborSerializable

/** The older name of [DittoException]. */
typealias DittoError = DittoException

/**
 * A call has failed. Most subclasses have a sealed `reason`. It is unchecked, so Java callers may catch it around any call, or none.
 *
 * @property code stable, and the same as in the Java SDK and the HTTP API, such as `query/invalid`
 */
sealed class DittoException(val code: String, message: String?, cause: Throwable?) : RuntimeException(message, cause) {
    /** A blank licence token. */
    class ActivationException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: ActivationExceptionReason
            get() = ActivationExceptionReason.LicenseTokenVerificationFailed
    }

    sealed interface ActivationExceptionReason {
        data object LicenseTokenVerificationFailed : ActivationExceptionReason

        // Programs written for Ditto name the following, which Ibid never reports.
        data object NotActivated : ActivationExceptionReason
        data object LicenseTokenExpired : ActivationExceptionReason
        data object LicenseTokenUnsupportedFutureVersion : ActivationExceptionReason
    }

    /**
     * A login has failed, or cannot be attempted. [clientInfoJson] is the JSON that the provider has sent with its
     * rejection.
     */
    class AuthenticationException internal constructor(
        code: String,
        message: String?,
        cause: Throwable? = null,
        val clientInfoJson: String? = null,
    ) : DittoException(code, message, cause) {
        val reason: AuthenticationExceptionReason
            get() = when (code) {
                "authentication/expiration-handler-missing" -> AuthenticationExceptionReason.ExpirationHandlerMissing
                else -> AuthenticationExceptionReason.FailedToAuthenticate
            }

        /** Whether another attempt with the same token can succeed. Null if no login was tried. */
        val failureCode: AuthenticationFailureCode?
            get() = when {
                reason == AuthenticationExceptionReason.ExpirationHandlerMissing -> null
                (cause as? io.ibid.DittoException.AuthenticationException)?.isRejected == true ->
                    AuthenticationFailureCode.CredentialsRejected
                else -> AuthenticationFailureCode.RetryableOrUnknown
            }
    }

    sealed interface AuthenticationExceptionReason {
        data object ExpirationHandlerMissing : AuthenticationExceptionReason
        data object FailedToAuthenticate : AuthenticationExceptionReason
    }

    enum class AuthenticationFailureCode { CredentialsRejected, RetryableOrUnknown }

    /** The key does not match the database. No data was changed. */
    class EncryptionException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: EncryptionExceptionReason
            get() = when (code) {
                "encryption/key-required" -> EncryptionExceptionReason.KeyRequired
                "encryption/key-unexpected" -> EncryptionExceptionReason.KeyUnexpected
                "encryption/key-invalid" -> EncryptionExceptionReason.KeyInvalid
                "encryption/unsupported-scheme" -> EncryptionExceptionReason.UnsupportedScheme
                else -> EncryptionExceptionReason.MetadataCorrupt
            }
    }

    sealed interface EncryptionExceptionReason {
        data object KeyRequired : EncryptionExceptionReason
        data object KeyUnexpected : EncryptionExceptionReason
        data object KeyInvalid : EncryptionExceptionReason
        data object UnsupportedScheme : EncryptionExceptionReason
        data object MetadataCorrupt : EncryptionExceptionReason
    }

    /** A file of the application cannot be written. */
    class IoException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: IoExceptionReason
            get() = when (code) {
                "io/already-exists" -> IoExceptionReason.AlreadyExists
                "io/not-found" -> IoExceptionReason.NotFound
                "io/permission-denied" -> IoExceptionReason.PermissionDenied
                else -> IoExceptionReason.OperationFailed
            }
    }

    sealed interface IoExceptionReason {
        data object AlreadyExists : IoExceptionReason
        data object NotFound : IoExceptionReason
        data object PermissionDenied : IoExceptionReason
        data object OperationFailed : IoExceptionReason
    }

    /** The peer metadata is invalid. */
    class PresenceException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: PresenceExceptionReason
            get() = when (code) {
                "presence/metadata-too-large" -> PresenceExceptionReason.MetadataTooLarge
                else -> PresenceExceptionReason.FailedToEncodeJson(cause)
            }
    }

    sealed interface PresenceExceptionReason {
        data object MetadataTooLarge : PresenceExceptionReason
        data class FailedToEncodeJson(val cause: Throwable?) : PresenceExceptionReason
    }

    /** The metadata of the small peer info is invalid. */
    class SmallPeerInfoException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: SmallPeerInfoExceptionReason
            get() = when (code) {
                "presence/metadata-too-large" -> SmallPeerInfoExceptionReason.SizeLimitExceeded
                else -> SmallPeerInfoExceptionReason.NotADictionary
            }
    }

    sealed interface SmallPeerInfoExceptionReason {
        data object SizeLimitExceeded : SmallPeerInfoExceptionReason
        data object NotADictionary : SmallPeerInfoExceptionReason

        // Programs written for Ditto name the following, which Ibid never reports.
        data object DepthLimitExceeded : SmallPeerInfoExceptionReason
    }

    /** A statement, an attachment or the storage has failed. */
    class StoreException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: StoreExceptionReason
            get() = when (code) {
                "query/invalid" -> StoreExceptionReason.QueryInvalid(message.orEmpty())
                "query/unsupported" -> StoreExceptionReason.QueryNotSupported(message.orEmpty())
                "query/arguments-invalid", "query/parameter" -> StoreExceptionReason.QueryArgumentsInvalid
                "query/evaluation", "query/execution", "query/permission-denied" -> StoreExceptionReason.QueryError(message.orEmpty())
                "store/crdt" -> StoreExceptionReason.CrdtError
                "store/format" -> StoreExceptionReason.FailedToInitializeDittoDirectory
                "io/already-exists" -> StoreExceptionReason.AttachmentCopyTargetAlreadyExists
                "store/document-id" -> StoreExceptionReason.DocumentId
                "store/document-not-found" -> StoreExceptionReason.DocumentNotFound
                "store/transaction-read-only" -> StoreExceptionReason.TransactionReadOnly
                "store/transaction-timeout" -> StoreExceptionReason.TransactionTimeout
                "store/persistence-directory-locked" -> StoreExceptionReason.PersistenceDirectoryLocked
                "store/attachment-file-not-found" -> StoreExceptionReason.AttachmentFileNotFound
                "store/attachment-file-permission-denied" -> StoreExceptionReason.AttachmentFilePermissionDenied
                "store/attachment-not-found" -> StoreExceptionReason.AttachmentNotFound
                "store/attachment-token-invalid" -> StoreExceptionReason.AttachmentTokenInvalid
                "store/failed-to-create-attachment" -> StoreExceptionReason.FailedToCreateAttachment
                "store/failed-to-fetch-attachment" -> StoreExceptionReason.FailedToFetchAttachment
                else -> StoreExceptionReason.BackendError
            }
    }

    sealed interface StoreExceptionReason {
        data class QueryInvalid(val message: String) : StoreExceptionReason
        data class QueryNotSupported(val message: String) : StoreExceptionReason
        data object QueryArgumentsInvalid : StoreExceptionReason
        data class QueryError(val message: String) : StoreExceptionReason
        data object CrdtError : StoreExceptionReason
        data object FailedToInitializeDittoDirectory : StoreExceptionReason
        data object AttachmentCopyTargetAlreadyExists : StoreExceptionReason
        data object DocumentId : StoreExceptionReason
        data object DocumentNotFound : StoreExceptionReason
        data object TransactionReadOnly : StoreExceptionReason
        data object TransactionTimeout : StoreExceptionReason
        data object PersistenceDirectoryLocked : StoreExceptionReason
        data object AttachmentFileNotFound : StoreExceptionReason
        data object AttachmentFilePermissionDenied : StoreExceptionReason
        data object AttachmentNotFound : StoreExceptionReason
        data object AttachmentTokenInvalid : StoreExceptionReason
        data object FailedToCreateAttachment : StoreExceptionReason
        data object FailedToFetchAttachment : StoreExceptionReason
        data object BackendError : StoreExceptionReason

        // Programs written for Ditto name the following, which Ibid never reports.
        data class QueryCompilationFailed(val query: String) : StoreExceptionReason
        data object AttachmentDataRetrievalError : StoreExceptionReason
        data object AttachmentFileCopyError : StoreExceptionReason
        data object DocumentContentEncodingFailed : StoreExceptionReason
        data object FailedToCopyAttachment : StoreExceptionReason
        data object FailedToDecodeCounter : StoreExceptionReason
        data object FailedToDecodeDocument : StoreExceptionReason
        data object FailedToDecodeValue : StoreExceptionReason
        data object InvalidCrdtType : StoreExceptionReason
        data class FailedToEncodeValue(val value: Any?, val message: String, val cause: Throwable?) : StoreExceptionReason
        class FailedToDecodeData(val cause: Throwable?, val data: ByteArray) : StoreExceptionReason
        data class FailedToGetDocumentData(val path: String) : StoreExceptionReason
        data class FailedToGetDocumentIDData(val path: String) : StoreExceptionReason
        data class InvalidDocumentStructure(val cbor: DittoCborSerializable) : StoreExceptionReason
        data class NonStringKeyInDocument(val key: DittoCborSerializable) : StoreExceptionReason
    }

    /** A port or an address cannot be used. */
    class TransportException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: TransportExceptionReason
            get() = when (code) {
                "transport/listen-failed" -> TransportExceptionReason.ListenFailed
                "transport/identity-required" -> TransportExceptionReason.IdentityRequired
                "transport/tls-required" -> TransportExceptionReason.TlsRequired
                else -> TransportExceptionReason.Failed
            }
    }

    sealed interface TransportExceptionReason {
        data object ListenFailed : TransportExceptionReason
        data object IdentityRequired : TransportExceptionReason
        data object TlsRequired : TransportExceptionReason
        data object Failed : TransportExceptionReason
    }

    /** A value or a setting is invalid. */
    class ValidationException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause) {
        val reason: ValidationExceptionReason
            get() = when (code) {
                "validation/depth-limit-exceeded" -> ValidationExceptionReason.DepthLimitExceeded
                "validation/invalid-cbor" -> ValidationExceptionReason.InvalidCbor
                "validation/invalid-json" -> ValidationExceptionReason.InvalidJson
                "validation/not-a-dictionary" -> ValidationExceptionReason.NotADictionary
                "validation/not-json-compatible" -> ValidationExceptionReason.NotJsonCompatible
                "validation/size-limit-exceeded" -> ValidationExceptionReason.SizeLimitExceeded
                "validation/type-mismatch" -> ValidationExceptionReason.TypeMismatch
                else -> ValidationExceptionReason.Invalid
            }
    }

    sealed interface ValidationExceptionReason {
        data object DepthLimitExceeded : ValidationExceptionReason
        data object InvalidCbor : ValidationExceptionReason
        data object InvalidJson : ValidationExceptionReason
        data object NotADictionary : ValidationExceptionReason
        data object NotJsonCompatible : ValidationExceptionReason
        data object SizeLimitExceeded : ValidationExceptionReason
        data object TypeMismatch : ValidationExceptionReason
        data object Invalid : ValidationExceptionReason
    }

    /** The program has used a closed database, or has read a value as the wrong type. */
    class FatalException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause)

    /** This build lacks the feature. */
    class UnsupportedException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause)

    /** Programs written for Ditto catch this. Ibid has no native core, and never throws it. */
    class DittoPanicException private constructor(val nativeCrashMessage: String, val nativeCrashStackTrace: String) :
        DittoException("internal/panic", nativeCrashMessage, null)

    /** Any other failure. */
    class UnknownException internal constructor(code: String, message: String?, cause: Throwable? = null) :
        DittoException(code, message, cause)
}
