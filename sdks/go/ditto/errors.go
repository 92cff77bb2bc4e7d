package ditto

import (
	"fmt"
	"io/fs"
)

// A DittoError is a failure that the library or the SDK reports.
type DittoError struct {
	// Code is the kind of the failure.
	Code ErrorCode `json:"code"`
	// Message names the operation, the cause and, if there is one, the remedy.
	Message string `json:"message"`
}

// Error returns the code and the message.
func (e *DittoError) Error() string {
	return string(e.Code) + ": " + e.Message
}

// Unwrap returns the code, so that errors.Is finds it.
func (e *DittoError) Unwrap() error {
	return e.Code
}

func newError(code ErrorCode, format string, args ...any) error {
	return &DittoError{Code: code, Message: fmt.Sprintf(format, args...)}
}

func errNoHandler(method string) error {
	return newError(ErrValidationInvalid, "The handler of %s is nil", method)
}

// An ErrorCode is a kind of failure. Its text is the same in all SDKs, and a later release may add codes.
type ErrorCode string

// Error returns the code's text.
func (c ErrorCode) Error() string {
	return string(c)
}

// Is lets the codes about files match the errors of io/fs.
func (c ErrorCode) Is(target error) bool {
	switch c {
	case ErrIONotFound, ErrStoreAttachmentFileNotFound:
		return target == fs.ErrNotExist
	case ErrIOPermissionDenied, ErrStoreAttachmentFilePermissionDenied:
		return target == fs.ErrPermission
	case ErrIOAlreadyExists:
		return target == fs.ErrExist
	}
	return false
}

// The codes, for errors.Is and for a switch over the Code of a [DittoError].
const (
	ErrActivationLicenseTokenVerificationFailed ErrorCode = "activation/license-token-verification-failed"
	ErrAuthenticationExpirationHandlerMissing   ErrorCode = "authentication/expiration-handler-missing"
	ErrAuthenticationFailedToAuthenticate       ErrorCode = "authentication/failed-to-authenticate"
	ErrClusterOutcomeUnknown                    ErrorCode = "cluster/outcome-unknown"
	ErrClusterUnavailable                       ErrorCode = "cluster/unavailable"
	ErrEncryptionKeyInvalid                     ErrorCode = "encryption/key-invalid"
	ErrEncryptionKeyRequired                    ErrorCode = "encryption/key-required"
	ErrEncryptionKeyUnexpected                  ErrorCode = "encryption/key-unexpected"
	ErrEncryptionMetadataCorrupt                ErrorCode = "encryption/metadata-corrupt"
	ErrEncryptionUnsupportedScheme              ErrorCode = "encryption/unsupported-scheme"
	ErrInternal                                 ErrorCode = "internal"
	ErrIOAlreadyExists                          ErrorCode = "io/already-exists"
	ErrIONotFound                               ErrorCode = "io/not-found"
	ErrIOOperationFailed                        ErrorCode = "io/operation-failed"
	ErrIOPermissionDenied                       ErrorCode = "io/permission-denied"
	ErrPresenceMetadataInvalid                  ErrorCode = "presence/metadata-invalid"
	ErrPresenceMetadataTooLarge                 ErrorCode = "presence/metadata-too-large"
	ErrQueryArgumentsInvalid                    ErrorCode = "query/arguments-invalid"
	ErrQueryEvaluation                          ErrorCode = "query/evaluation"
	ErrQueryExecution                           ErrorCode = "query/execution"
	ErrQueryInvalid                             ErrorCode = "query/invalid"
	ErrQueryParameter                           ErrorCode = "query/parameter"
	ErrQueryPermissionDenied                    ErrorCode = "query/permission-denied"
	ErrQueryUnsupported                         ErrorCode = "query/unsupported"
	ErrSDKUnsupported                           ErrorCode = "sdk/unsupported"
	ErrStoreAttachmentFileNotFound              ErrorCode = "store/attachment-file-not-found"
	ErrStoreAttachmentFilePermissionDenied      ErrorCode = "store/attachment-file-permission-denied"
	ErrStoreAttachmentNotFound                  ErrorCode = "store/attachment-not-found"
	ErrStoreAttachmentTokenInvalid              ErrorCode = "store/attachment-token-invalid"
	ErrStoreBackend                             ErrorCode = "store/backend"
	ErrStoreClosed                              ErrorCode = "store/closed"
	ErrStoreCorrupt                             ErrorCode = "store/corrupt"
	ErrStoreCRDT                                ErrorCode = "store/crdt"
	ErrStoreDocumentID                          ErrorCode = "store/document-id"
	ErrStoreDocumentNotFound                    ErrorCode = "store/document-not-found"
	ErrStoreFailedToCreateAttachment            ErrorCode = "store/failed-to-create-attachment"
	ErrStoreFailedToFetchAttachment             ErrorCode = "store/failed-to-fetch-attachment"
	ErrStoreFormat                              ErrorCode = "store/format"
	ErrStorePersistenceDirectoryLocked          ErrorCode = "store/persistence-directory-locked"
	ErrStoreQuotaExceeded                       ErrorCode = "store/quota-exceeded"
	ErrStoreTransactionReadOnly                 ErrorCode = "store/transaction-read-only"
	ErrStoreTransactionTimeout                  ErrorCode = "store/transaction-timeout"
	ErrSyncProtocol                             ErrorCode = "sync/protocol"
	ErrSyncUndelivered                          ErrorCode = "sync/undelivered"
	ErrTransportIdentityRequired                ErrorCode = "transport/identity-required"
	ErrTransportListenFailed                    ErrorCode = "transport/listen-failed"
	ErrTransportTLSRequired                     ErrorCode = "transport/tls-required"
	ErrValidationInvalid                        ErrorCode = "validation/invalid"
	ErrValidationInvalidCBOR                    ErrorCode = "validation/invalid-cbor"
	ErrValidationInvalidJSON                    ErrorCode = "validation/invalid-json"
	ErrValidationTypeMismatch                   ErrorCode = "validation/type-mismatch"
)
