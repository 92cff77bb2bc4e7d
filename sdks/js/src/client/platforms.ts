import { browser } from './browser.ts';
import { node, nodeOnWasm } from './node.ts';
import type { Platform } from './platform.ts';

// A window of Electron has Node's `process`, but no worker threads.
const isNode = Boolean(globalThis.process?.versions?.node) && Reflect.get(process, 'type') !== 'renderer';

/** @internal */
export const platform: Platform = isNode ? node : browser;

/** @internal The platform of `@ibid/sdk/vitest`. */
export const testPlatform: Platform = nodeOnWasm;
