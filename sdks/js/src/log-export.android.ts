import { NativeStream } from './client/native-stream.ts';
import type * as InNode from './log-export.ts';
import { javaHost } from './react-native/host.ts';
import { resolvePath } from './react-native/module.ts';

/** Exports the files of the engine's log. */
export const exportLog: typeof InNode.exportLog = (path) => {
  const args = { path: resolvePath(path) };
  // The stream has only this request, which a loss fails.
  const stream = new NativeStream(javaHost, { onAnswer() {}, onLoss() {} });
  return stream.request<number>('log.export', args).finally(() => stream.close());
};
