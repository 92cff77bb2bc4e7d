import Foundation

/// An error of Ibid. A pattern can name its kind: `catch DittoError.storeError(reason: .queryInvalid)`.
public enum DittoError: Error, Hashable {
    case activationError(reason: Reason)
    case authenticationError(reason: Reason)
    case storeError(reason: Reason)
    case encryptionError(reason: Reason)
    case unknownError(reason: Reason)
    case ioError(reason: Reason)
    case presenceError(reason: Reason)
    case unsupportedError(reason: Reason)
    case transportError(reason: Reason)
    case validationError(reason: Reason)

    /// What has gone wrong.
    public struct Reason: Hashable, Sendable {
        public let kind: Kind
        /// The code, such as "query/invalid", which is the same in all of Ibid's SDKs.
        public let code: String
        public let message: String

        /// The message.
        public var localizedDescription: String { message }

        /// Lets a kind stand for a reason in a pattern.
        public static func ~= (kind: Kind, reason: Reason) -> Bool { kind == reason.kind }
    }

    /// The kinds of reasons. Some have several codes.
    public enum Kind: Sendable {
        case licenseTokenVerificationFailed
        case expirationHandlerMissing, failedToAuthenticate
        case backendError, queryArgumentsInvalid, queryEvaluation, queryExecution, queryInvalid, queryParameter
        case queryNotSupported, attachmentFileNotFound, attachmentFilePermissionDenied, attachmentNotFound
        case attachmentTokenInvalid, closed, crdtError, documentID, documentNotFound, failedToCreateAttachment
        case failedToFetchAttachment, failedToInitializeDittoDirectory, persistenceDirectoryLocked
        case transactionReadOnly, transactionTimeout
        case keyInvalid, keyRequired, keyUnexpected, metadataCorrupt, unsupportedScheme
        case unknown
        case alreadyExists, notFound, operationFailed, permissionDenied
        case metadataInvalid, metadataTooLarge
        case unsupported
        case failed, identityRequired, listenFailed, tlsRequired
        case invalid, invalidCBOR, invalidJSON, typeMismatch
    }

    /// The reason, whatever the category.
    public var reason: Reason {
        switch self {
        case .activationError(let reason), .authenticationError(let reason), .storeError(let reason),
            .encryptionError(let reason), .unknownError(let reason), .ioError(let reason), .presenceError(let reason),
            .unsupportedError(let reason), .transportError(let reason), .validationError(let reason):
            reason
        }
    }

    /// The code of the reason.
    public var code: String { reason.code }

    /// The message of the reason.
    public var message: String { reason.message }
}

extension DittoError: LocalizedError, CustomStringConvertible {
    public var errorDescription: String? { message }
    public var description: String { "\(message) (\(code))" }
}

extension DittoError {
    static let closed = DittoError(code: "store/closed", message: "The database is closed")

    init(code: String, message: String) {
        let (category, kind) = Self.codes[code] ?? (.unknown, .unknown)
        let reason = Reason(kind: kind, code: code, message: message)
        switch category {
        case .activation: self = .activationError(reason: reason)
        case .authentication: self = .authenticationError(reason: reason)
        case .store: self = .storeError(reason: reason)
        case .encryption: self = .encryptionError(reason: reason)
        case .unknown: self = .unknownError(reason: reason)
        case .io: self = .ioError(reason: reason)
        case .presence: self = .presenceError(reason: reason)
        case .unsupported: self = .unsupportedError(reason: reason)
        case .transport: self = .transportError(reason: reason)
        case .validation: self = .validationError(reason: reason)
        }
    }

    /// Wraps an error that should not have happened, unless it is one of Ibid already.
    init(_ error: any Error) {
        self = error as? DittoError ?? DittoError(code: "internal", message: "\(error)")
    }

    /// An error as the library sends it.
    struct Report: Decodable {
        let code: String
        let message: String

        var error: DittoError { DittoError(code: code, message: message) }
    }

    private enum Category {
        case activation, authentication, store, encryption, unknown, io, presence, unsupported, transport, validation
    }

    private static let codes: [String: (Category, Kind)] = [
        "activation/license-token-verification-failed": (.activation, .licenseTokenVerificationFailed),
        "authentication/expiration-handler-missing": (.authentication, .expirationHandlerMissing),
        "authentication/failed-to-authenticate": (.authentication, .failedToAuthenticate),
        "cluster/outcome-unknown": (.store, .backendError),
        "cluster/unavailable": (.store, .backendError),
        "encryption/key-invalid": (.encryption, .keyInvalid),
        "encryption/key-required": (.encryption, .keyRequired),
        "encryption/key-unexpected": (.encryption, .keyUnexpected),
        "encryption/metadata-corrupt": (.encryption, .metadataCorrupt),
        "encryption/unsupported-scheme": (.encryption, .unsupportedScheme),
        "internal": (.unknown, .unknown),
        "io/already-exists": (.io, .alreadyExists),
        "io/not-found": (.io, .notFound),
        "io/operation-failed": (.io, .operationFailed),
        "io/permission-denied": (.io, .permissionDenied),
        "presence/metadata-invalid": (.presence, .metadataInvalid),
        "presence/metadata-too-large": (.presence, .metadataTooLarge),
        "query/arguments-invalid": (.store, .queryArgumentsInvalid),
        "query/evaluation": (.store, .queryEvaluation),
        "query/execution": (.store, .queryExecution),
        "query/invalid": (.store, .queryInvalid),
        "query/parameter": (.store, .queryParameter),
        "query/permission-denied": (.store, .queryExecution),
        "query/unsupported": (.store, .queryNotSupported),
        "sdk/unsupported": (.unsupported, .unsupported),
        "store/attachment-file-not-found": (.store, .attachmentFileNotFound),
        "store/attachment-file-permission-denied": (.store, .attachmentFilePermissionDenied),
        "store/attachment-not-found": (.store, .attachmentNotFound),
        "store/attachment-token-invalid": (.store, .attachmentTokenInvalid),
        "store/backend": (.store, .backendError),
        "store/closed": (.store, .closed),
        "store/corrupt": (.store, .backendError),
        "store/crdt": (.store, .crdtError),
        "store/document-id": (.store, .documentID),
        "store/document-not-found": (.store, .documentNotFound),
        "store/failed-to-create-attachment": (.store, .failedToCreateAttachment),
        "store/failed-to-fetch-attachment": (.store, .failedToFetchAttachment),
        "store/format": (.store, .failedToInitializeDittoDirectory),
        "store/persistence-directory-locked": (.store, .persistenceDirectoryLocked),
        "store/quota-exceeded": (.store, .backendError),
        "store/transaction-read-only": (.store, .transactionReadOnly),
        "store/transaction-timeout": (.store, .transactionTimeout),
        "sync/protocol": (.transport, .failed),
        "sync/undelivered": (.transport, .failed),
        "transport/identity-required": (.transport, .identityRequired),
        "transport/listen-failed": (.transport, .listenFailed),
        "transport/tls-required": (.transport, .tlsRequired),
        "validation/invalid": (.validation, .invalid),
        "validation/invalid-cbor": (.validation, .invalidCBOR),
        "validation/invalid-json": (.validation, .invalidJSON),
        "validation/type-mismatch": (.validation, .typeMismatch),
    ]
}
