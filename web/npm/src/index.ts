export { DittoConfig, type DittoConfigConnect } from './config.ts';
export { Ditto } from './ditto.ts';
