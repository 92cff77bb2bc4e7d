export {
  DittoConfig,
  type DittoConfigConnect,
  type DittoConfigConnectServer,
  type DittoConfigConnectSmallPeersOnly,
  type DittoConfigOptions,
  type SystemParameters,
} from './config.ts';
export { Ditto } from './ditto.ts';
export { DittoEncryptionKey } from './encryption-key.ts';
export { type InitOptions, init, type WebAssemblyModule } from './init.ts';
export { DittoStorage, type StorageStatus } from './storage.ts';
