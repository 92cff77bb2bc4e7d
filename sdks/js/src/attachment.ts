import { CHUNK_BYTES, type ChunkSource, type Pin, storeChunks } from './attachment-content.ts';
import { copyToFile, storeFile } from './attachment-files.ts';
import { check, isObject, kindOf } from './checks.ts';
import type { Connection } from './connection.ts';
import { asDittoError, DittoError } from './errors.ts';

/** `Uint8Array<ArrayBuffer>`, which a `Blob` accepts, in a form that TypeScript before 5.7 can read. */
type Bytes = ReturnType<Uint8Array['slice']>;

export type AttachmentMetadata = Record<string, string>;

/** The reference that a document holds in place of an attachment's data. */
export interface AttachmentToken {
  id: string;
  len: number | bigint;
  metadata?: AttachmentMetadata;
}

/** The data of a new attachment. A string is the path of a file, in Node and React Native. */
export type AttachmentSource = string | ArrayBufferView | ArrayBuffer | Blob;

/**
 * An attachment whose data is on this device, and stays until this object is closed or unreachable. As an argument of a
 * statement, it stands for its token.
 */
export class Attachment implements AttachmentToken {
  /** A hash of the data. */
  readonly id: string;
  /** The size in bytes. */
  readonly len: number;
  readonly metadata: AttachmentMetadata;
  readonly #pin: Pin;

  /** @internal */
  constructor(pin: Pin, metadata: AttachmentMetadata) {
    this.id = pin.id;
    this.len = pin.length;
    this.metadata = metadata;
    this.#pin = pin;
    pin.releaseWith(this);
  }

  /** Reads all the data. */
  async data(): Promise<Bytes> {
    const data = new Uint8Array(this.len);
    let offset = 0;
    for await (const chunk of this.chunks()) {
      data.set(chunk, offset);
      offset += chunk.length;
    }
    return data;
  }

  /** Reads the data in chunks, for an attachment that is too large for memory. */
  chunks(): AsyncGenerator<Uint8Array> {
    return this.#pin.chunks();
  }

  /** In Node and React Native, writes the data to a new file. A failure leaves no file behind. */
  async copyToPath(path: string): Promise<void> {
    await copyToFile(this.#pin, path);
  }

  /** Lets the device delete the data once no document refers to it. This object can no longer be read. */
  close(): void {
    this.#pin.release();
  }

  toJSON(): AttachmentToken {
    return { id: this.id, len: this.len, metadata: this.metadata };
  }
}

/** @internal */
export async function createAttachment(
  connection: Connection,
  content: AttachmentSource,
  metadata?: AttachmentMetadata,
): Promise<Attachment> {
  const checked = copyMetadata(metadata ?? {});
  try {
    const pin =
      typeof content === 'string' ? storeFile(connection, content) : storeChunks(connection, chunksOf(content));
    return new Attachment(await pin, checked);
  } catch (cause) {
    throw asDittoError(cause, 'store/failed-to-create-attachment');
  }
}

/** @internal */
export function copyMetadata(metadata: AttachmentMetadata): AttachmentMetadata {
  check(isObject(metadata), 'Attachment metadata', metadata, 'an object of strings', 'validation/not-an-object');
  for (const [name, value] of Object.entries(metadata)) {
    const isValid = typeof value === 'string' && value.isWellFormed() && name.isWellFormed();
    check(isValid, `The attachment metadata "${name}"`, value, 'a well-formed string', 'validation/type-mismatch');
  }
  return { ...metadata };
}

/** Copies bytes, so that the caller may change them at once. */
function chunksOf(content: Exclude<AttachmentSource, string>): ChunkSource {
  if (isBlob(content)) {
    return async (offset) => new Uint8Array(await readBlob(content.slice(offset, offset + CHUNK_BYTES)));
  }
  const bytes = viewOf(content).slice();
  return async (offset) => bytes.subarray(offset, offset + CHUNK_BYTES);
}

function viewOf(content: ArrayBufferView | ArrayBuffer): Uint8Array {
  const view = kindOf(content) === 'ArrayBuffer' ? new Uint8Array(content as ArrayBuffer) : content;
  if (!ArrayBuffer.isView(view)) {
    throw new DittoError('validation/type-mismatch', 'The content of an attachment must be bytes, a Blob or a path');
  }
  return new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
}

/** The `Blob` of happy-dom is of neither the platform's class nor its kind. */
function isBlob(content: unknown): content is Blob {
  const blob = content as Partial<Blob> | undefined;
  return typeof blob?.size === 'number' && typeof blob.slice === 'function';
}

/** The jsdom of Jest has no `Blob.arrayBuffer`. */
function readBlob(blob: Blob): Promise<ArrayBuffer> {
  if (typeof blob.arrayBuffer === 'function') {
    return blob.arrayBuffer();
  }
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as ArrayBuffer);
    reader.onerror = () => reject(reader.error);
    reader.readAsArrayBuffer(blob);
  });
}
