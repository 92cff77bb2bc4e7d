/** Attachments from and to the files of Node. */
import { CHUNK_BYTES, type Pin, storeChunks } from './attachment-content.ts';
import type { Connection } from './connection.ts';
import type { ErrorCode } from './errors.ts';
import { fileError, nodeFiles } from './node-files.ts';

const FILE_CODES: Record<string, ErrorCode> = {
  ENOENT: 'store/attachment-file-not-found',
  ENOTDIR: 'store/attachment-file-not-found',
  EISDIR: 'store/attachment-file-not-found',
  EACCES: 'store/attachment-file-permission-denied',
  EPERM: 'store/attachment-file-permission-denied',
};

export async function storeFile(connection: Connection, path: string): Promise<Pin> {
  try {
    const file = await nodeFiles('An attachment from a path').promises.open(path);
    return await storeChunks(connection, async (offset) => {
      const { buffer, bytesRead } = await file.read(new Uint8Array(CHUNK_BYTES), 0, CHUNK_BYTES, offset);
      return buffer.subarray(0, bytesRead);
    }).finally(() => file.close());
  } catch (cause) {
    throw fileError(`Attaching the file ${path}`, cause, FILE_CODES);
  }
}

export async function copyToFile(pin: Pin, path: string): Promise<void> {
  const fs = nodeFiles('Attachment.copyToPath').promises;
  try {
    const file = await fs.open(path, 'wx');
    try {
      await fs.writeFile(file, pin.chunks()).finally(() => file.close());
    } catch (cause) {
      await fs.rm(path, { force: true });
      throw cause;
    }
  } catch (cause) {
    throw fileError(`Copying the attachment ${pin.id} to ${path}`, cause);
  }
}
