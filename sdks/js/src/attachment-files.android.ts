/** React Native has no files, so the engine reads and writes them. */
import { newHandle, Pin, type StoredBlob } from './attachment-content.ts';
import type * as InNode from './attachment-files.ts';
import { resolvePath } from './react-native/module.ts';

export const storeFile: typeof InNode.storeFile = async (connection, path) => {
  const handle = newHandle();
  const blob = await connection.request<StoredBlob>('attachments.create', { handle, path: resolvePath(path) });
  return new Pin(connection, handle, blob, true);
};

export const copyToFile: typeof InNode.copyToFile = (pin, path) =>
  pin.request('attachments.copy', { path: resolvePath(path) });
