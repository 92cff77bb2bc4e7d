import type { Connection } from './connection.ts';
import { DittoError, messageOf } from './errors.ts';
import { Logger } from './logger.ts';
import { isNode } from './node-files.ts';

/** Attachment data is sent to the worker in chunks, so that neither thread is blocked for long. */
export const CHUNK_BYTES = 256 * 1024;

/** Reads the chunk at an offset, which is empty at the end. An offset may be read again. */
export type ChunkSource = (offset: number) => Promise<Uint8Array>;

export type StoredBlob = { id: string; len: number };

const unreachable = new FinalizationRegistry<Pin>((pin) => pin.release());

const restoring = new WeakMap<Connection, Promise<unknown>>();

/**
 * Settles once the blobs that were found lost are stored again. A write waits for that, since it may contain their
 * tokens.
 */
export function contentsRestored(connection: Connection): Promise<unknown> | undefined {
  return restoring.get(connection);
}

let lastHandle = 0;

/** Returns a number by which the engine can keep a blob for this client. */
export function newHandle(): number {
  return ++lastHandle;
}

/** The engine's handle of a blob. It protects the blob from garbage collection, also with a new leader, and reads it. */
export class Pin {
  readonly id: string;
  readonly length: number;
  readonly #connection: Connection;
  readonly #handle: number;
  readonly #source: ChunkSource | undefined;
  readonly #wasAdded: boolean;
  /** Resolves with the function that releases the handle, once the engine has been told of the handle. */
  #held: Promise<() => void>;

  /** @param source stores the blob again if another tab has collected it while this one was frozen */
  constructor(connection: Connection, handle: number, blob: StoredBlob, wasAdded: boolean, source?: ChunkSource) {
    this.id = blob.id;
    this.length = blob.len;
    this.#connection = connection;
    this.#handle = handle;
    this.#source = source;
    this.#wasAdded = wasAdded;
    this.#held = Promise.resolve(this.#hold());
  }

  /** A new leader lacks the handle, so a watch fills it again. */
  #hold(): () => void {
    const handle = this.#handle;
    const args = { handle, token: { id: this.id, len: this.length }, wasAdded: this.#wasAdded };
    const watch = this.#connection.watch(
      'attachments.pin',
      args,
      () => {},
      (error) => this.#onLost(error),
    );
    return () => {
      watch.cancel();
      // The native library drops a watch that is cancelled before it has started, and a fetch may have filled the handle.
      this.#connection.end('attachments.release', { handle });
    };
  }

  #onLost(error: DittoError): void {
    if (this.#source && error.code === 'store/attachment-not-found') {
      this.#held = upload(this.#connection, this.#source, () => this.#hold());
      restoring.set(this.#connection, Promise.allSettled([contentsRestored(this.#connection), this.#held]));
      this.#held.catch((cause) => Logger.error(`Storing the attachment ${this.id} again failed: ${messageOf(cause)}`));
    }
  }

  /** Releases the pin once JavaScript has collected its owner. */
  releaseWith(owner: object): void {
    unreachable.register(owner, this);
  }

  release(): void {
    this.#held.then(
      (release) => release(),
      () => {},
    ); // a failure was logged, and has left no pin
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    for (let offset = 0; offset < this.length; offset += CHUNK_BYTES) {
      yield await this.request<Uint8Array>('attachments.read', { offset, count: CHUNK_BYTES });
    }
  }

  /** Makes a call that reads the blob through its handle. */
  async request<T>(method: string, args: object): Promise<T> {
    const held = this.#held;
    await held;
    try {
      return await this.#connection.request(method, { handle: this.#handle, ...args });
    } catch (thrown) {
      if ((thrown as DittoError).code !== 'store/attachment-not-found') {
        throw thrown;
      }
      if (held !== this.#held) {
        return this.request(method, args);
      }
      throw new DittoError(
        'store/attachment-not-found',
        `The attachment ${this.id} was closed or deleted; fetch it again`,
      );
    }
  }
}

export function storeChunks(connection: Connection, source: ChunkSource): Promise<Pin> {
  // Only a tab can freeze while another leads, so no other platform need keep the source.
  const kept = isNode() || connection.host === 'native' ? undefined : source;
  return upload(connection, source, (blob) => new Pin(connection, newHandle(), blob, true, kept));
}

/**
 * Stores a blob durably. The upload restarts if the leader changes meanwhile.
 *
 * @param pin called while the upload still pins the blob
 */
async function upload<T>(connection: Connection, source: ChunkSource, pin: (blob: StoredBlob) => T): Promise<T> {
  for (;;) {
    let failure: DittoError | undefined;
    const watch = connection.watch(
      'attachments.upload',
      {},
      () => {},
      (error) => {
        failure = error;
      },
    );
    try {
      const stored = await sendChunks(connection, watch.id, source);
      if (failure) {
        throw failure;
      }
      if (stored) {
        return pin(stored);
      }
    } finally {
      watch.cancel();
    }
  }
}

/** Returns null if the engine lacks the earlier chunks. */
async function sendChunks(connection: Connection, upload: number, source: ChunkSource) {
  let offset = 0;
  for (let bytes = await source(0); bytes.length > 0; bytes = await source(offset)) {
    if (!(await connection.request<boolean | null>('attachments.write', { upload, offset, bytes }))) {
      return null;
    }
    offset += bytes.length;
  }
  return connection.request<StoredBlob | null>('attachments.finish', { upload, offset });
}
