export {
  DittoConfig,
  type DittoConfigConnect,
  type DittoConfigConnectServer,
  type DittoConfigConnectSmallPeersOnly,
  type DittoConfigOptions,
  type SystemParameters,
} from './config.ts';
export { Ditto } from './ditto.ts';
export { type InitOptions, init, type WebAssemblyModule } from './init.ts';
