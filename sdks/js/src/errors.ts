/** Every code that a {@link DittoError} can have, with the message of an error that has no better one. */
export const ERROR_CODES = Object.freeze({
  internal: 'The database has met a bug of its own.',
  unknown: 'The operation failed for an unknown reason.',
  unsupported: 'This platform lacks the feature.',
  'activation/license-token-expired': 'The licence token has expired.',
  'activation/license-token-unsupported-future-version': 'The licence token is of a later version.',
  'activation/license-token-verification-failed': 'The licence token is not valid.',
  'activation/not-activated': 'The instance is not activated.',
  'activation/unnecessary': 'The instance needs no activation.',
  'authentication/expiration-handler-missing': 'Call auth.setExpirationHandler before sync.start.',
  'authentication/failed-to-authenticate': 'The login failed.',
  'differ/identity-key-path-invalid': 'A key path of the differ is not valid.',
  'encryption/extraneous-passphrase-given': 'The database is not encrypted, so it takes no passphrase.',
  'encryption/key-invalid': 'The database is encrypted with another key.',
  'encryption/key-required': 'The database is encrypted, and needs its key.',
  'encryption/key-unexpected': 'The database is not encrypted, so it takes no key.',
  'encryption/metadata-corrupt': 'The key file of the database is damaged.',
  'encryption/unsupported-scheme': 'A later version has encrypted the database.',
  'io/already-exists': 'The file exists.',
  'io/not-found': 'The file does not exist.',
  'io/operation-failed': 'Reading or writing a file failed.',
  'io/permission-denied': 'The process may not use the file.',
  'presence/metadata-invalid': 'The peer metadata is not a JSON object.',
  'presence/metadata-too-large': 'The peer metadata is too large.',
  'query/arguments-invalid': 'An argument of the statement is missing or not valid.',
  'query/evaluation': 'An expression of the statement failed.',
  'query/execution': 'The statement failed.',
  'query/invalid': 'The statement is not valid DQL.',
  'query/parameter': 'The system parameter or its value is not valid.',
  'query/permission-denied': 'The login does not permit the statement.',
  'query/unsupported': 'The statement is not supported here.',
  'sdk/unsupported': 'This version lacks the feature.',
  'store/attachment-file-not-found': 'The file to attach does not exist.',
  'store/attachment-file-permission-denied': 'The process may not read the file to attach.',
  'store/attachment-not-found': 'The attachment is not on this device.',
  'store/attachment-token-invalid': 'The value is not an attachment token.',
  'store/backend': 'The storage failed.',
  'store/closed': 'The database is closed.',
  'store/corrupt': 'The stored data is damaged.',
  'store/crdt': 'The write does not fit the type of the field.',
  'store/document-id': 'The document id is not valid.',
  'store/document-not-found': 'The document does not exist.',
  'store/failed-to-create-attachment': 'Creating the attachment failed.',
  'store/failed-to-fetch-attachment': 'Fetching the attachment failed.',
  'store/format': 'This version cannot read the format of the database.',
  'store/persistence-directory-locked': 'Another instance has the database open.',
  'store/quota-exceeded': 'The storage is full.',
  'store/transaction-read-only': 'The transaction is read-only.',
  'store/transaction-timeout': 'The transaction took too long, and was rolled back.',
  'sync/protocol': 'A remote peer broke the sync protocol.',
  'sync/undelivered': 'Work has not reached the server.',
  'transport/identity-required': 'The transport needs a login or a shared key.',
  'transport/listen-failed': 'Listening for connections failed.',
  'transport/tls-required': 'The connection needs TLS.',
  'validation/depth-limit-exceeded': 'The value is nested too deeply.',
  'validation/invalid': 'The value is not valid.',
  'validation/invalid-cbor': 'The bytes are not CBOR.',
  'validation/invalid-json': 'The string is not JSON.',
  'validation/invalid-transport-config': 'The transport configuration is not valid.',
  'validation/not-an-object': 'The value is not an object.',
  'validation/not-json-compatible': 'JSON cannot express the value.',
  'validation/size-limit-exceeded': 'The value is too large.',
  'validation/type-mismatch': 'The value is of another type.',
});

export type ErrorCode = keyof typeof ERROR_CODES;

/** An operation failed. The message is for people, and `code` is a stable identifier for programs. */
export class DittoError extends Error {
  override name = 'DittoError';
  readonly code: ErrorCode;
  /** Details for debugging, which may change between versions. */
  readonly context: Readonly<Record<string, unknown>>;

  /** `context.cause` also becomes the standard `cause` of the error. */
  constructor(code: ErrorCode, message?: string, context: Record<string, unknown> = {}) {
    super(message || ERROR_CODES[code], 'cause' in context ? { cause: context.cause } : undefined);
    this.code = code;
    this.context = Object.freeze({ ...context });
  }
}

/** The codes that Ditto names differently in Java and in JavaScript. */
const RENAMED = new Map<string, ErrorCode>([
  ['sdk/unsupported', 'unsupported'],
  ['validation/not-a-dictionary', 'validation/not-an-object'],
]);

/** Returns the error for a failure that the engine reports. */
export function engineError(code: string, message: string): DittoError {
  const known = RENAMED.get(code) ?? (Object.hasOwn(ERROR_CODES, code) ? (code as ErrorCode) : undefined);
  return known ? new DittoError(known, message) : new DittoError('unknown', message, { code });
}

/** Returns the message of any thrown value. */
export function messageOf(thrown: unknown): string {
  try {
    return String((thrown as Error | undefined)?.message ?? thrown);
  } catch {
    return 'an object that cannot be printed';
  }
}

/** Returns a {@link DittoError} as it is, and wraps anything else. */
export function asDittoError(thrown: unknown, code: ErrorCode = 'internal'): DittoError {
  return thrown instanceof DittoError ? thrown : new DittoError(code, messageOf(thrown), { cause: thrown });
}
