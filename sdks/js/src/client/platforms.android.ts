import { javaHost } from '../react-native/host.ts';
import { obstacle, resolvePath } from '../react-native/module.ts';
import { NativeWorker } from './native.ts';
import type { Platform } from './platform.ts';

/** @internal */
export const platform: Platform = {
  name: 'react-native',
  host: 'native',
  obstacle,
  resolve: resolvePath,
  startWorker: (start, receive) => new NativeWorker(javaHost, start, receive),
};

/** @internal */
export const testPlatform: Platform = platform;
