/**
 * The database, which an app imports from `@ibid/sdk`. Begin with {@link Ditto}.
 * @module
 */
import './class-tags.ts';

export { Attachment, type AttachmentMetadata, type AttachmentSource, type AttachmentToken } from './attachment.ts';
export * from './attachment-fetcher.ts';
export {
  type AuthenticationExpirationHandler,
  type AuthenticationStatus,
  Authenticator,
  type LoginResult,
} from './authenticator.ts';
export type { TakeoverHandler } from './client/takeover.ts';
export {
  DittoConfig,
  type DittoConfigConnect,
  type DittoConfigConnectServer,
  type DittoConfigConnectSmallPeersOnly,
  type DittoConfigOptions,
  type SystemParameters,
} from './config.ts';
export {
  ConnectionRequest,
  type ConnectionRequestAuthorization,
  type ConnectionRequestHandler,
} from './connection-request.ts';
export { Ditto } from './ditto.ts';
export { DittoEncryptionKey } from './encryption-key.ts';
export { DittoError, ERROR_CODES, type ErrorCode } from './errors.ts';
export { type InitOptions, init, type WebAssemblyModule } from './init.ts';
export type { RefusedWork, SyncFinding, SyncStatus } from './live/types.ts';
export { type CustomLogCallback, Logger, type LogLevel } from './logger.ts';
export {
  type AuthenticationLoginFailureCode,
  DittoAuthenticationLoginError,
  isAuthenticationLoginError,
} from './login-error.ts';
export { Observer } from './observer.ts';
export * from './presence.ts';
export { SmallPeerInfo } from './small-peer-info.ts';
export { DittoStorage, type StorageStatus } from './storage.ts';
export { Diff, Differ } from './store/differ.ts';
export {
  type StoreObservationHandler,
  type StoreObservationHandlerWithSignalNext,
  StoreObserver,
} from './store/observer.ts';
export { QueryResult, QueryResultItem } from './store/result.ts';
export {
  Transaction,
  type TransactionCompletionAction,
  TransactionInfo,
  type TransactionOptions,
} from './store/transaction.ts';
export { type QueryExecuting, Store } from './store.ts';
export { Sync } from './sync.ts';
export { SyncSubscription, type SyncSubscriptionOptions, type SyncSubscriptionPriority } from './sync-subscription.ts';
export {
  TransportConfig,
  type TransportConfigConnect,
  type TransportConfigGlobal,
  type TransportConfigLan,
  type TransportConfigListen,
  type TransportConfigListenHTTP,
  type TransportConfigListenTCP,
  type TransportConfigPeerToPeer,
} from './transport-config.ts';
export type { ConditionSource, TransportCondition, TransportConditionHandler } from './transports.ts';
export type { DQLQueryArguments, DQLQueryArgumentValue } from './values.ts';

/**
 * The documents' types by collection, from which `useQuery` and `useDraft` infer theirs. Extend it with the output of `ibid types`:
 * `declare module '@ibid/sdk' { interface DittoCollections extends Collections {} }`.
 */
// biome-ignore lint/suspicious/noEmptyInterface: an app can extend only an interface
export interface DittoCollections {}
