import type { Connection, Watch } from './connection.ts';
import { DittoError, messageOf } from './errors.ts';
import { Logger } from './logger.ts';

/** Attachment data is sent to the worker in chunks, so that neither thread is blocked for long. */
export const CHUNK_BYTES = 256 * 1024;

/** Reads the chunk at an offset, which is empty at the end. An offset may be read again. */
export type ChunkSource = (offset: number) => Promise<Uint8Array>;

const unreachable = new FinalizationRegistry<Pin>((pin) => pin.release());

const restoring = new WeakMap<Connection, Promise<unknown>>();

/**
 * Settles once the blobs that were found lost are stored again. A write waits for that, since it may contain their
 * tokens.
 */
export function contentsRestored(connection: Connection): Promise<unknown> | undefined {
  return restoring.get(connection);
}

/** Protects a blob from the engine's garbage collection, also with a new leader, and reads it. */
export class Pin {
  readonly id: string;
  readonly length: number;
  readonly #connection: Connection;
  readonly #source: ChunkSource | undefined;
  readonly #wasAdded: boolean;
  #watch: Promise<Watch>;

  /** @param source stores the blob again if another tab has collected it while this one was frozen */
  constructor(connection: Connection, id: string, length: number, wasAdded: boolean, source?: ChunkSource) {
    this.id = id;
    this.length = length;
    this.#connection = connection;
    this.#source = source;
    this.#wasAdded = wasAdded;
    this.#watch = Promise.resolve(this.#register());
  }

  #register(): Watch {
    const args = { id: this.id, len: this.length, wasAdded: this.#wasAdded };
    return this.#connection.watch(
      'attachments.pin',
      args,
      () => {},
      (error) => this.#onLost(error),
    );
  }

  #onLost(error: DittoError): void {
    if (this.#source && error.code === 'store/attachment-not-found') {
      this.#watch = upload(this.#connection, this.#source, () => this.#register());
      restoring.set(this.#connection, Promise.allSettled([contentsRestored(this.#connection), this.#watch]));
      this.#watch.catch((cause) => Logger.error(`Storing the attachment ${this.id} again failed: ${messageOf(cause)}`));
    }
  }

  /** Releases the pin once JavaScript has collected the handle. */
  releaseWith(handle: object): void {
    unreachable.register(handle, this);
  }

  release(): void {
    this.#watch.then(
      (watch) => watch.cancel(),
      () => {},
    ); // a failure was logged, and has left no pin
  }

  async read(offset: number): Promise<Uint8Array> {
    const watch = this.#watch;
    const args = { pin: (await watch).id, offset, count: CHUNK_BYTES };
    const chunk = await this.#connection.request<Uint8Array | null>('attachments.read', args);
    if (chunk) {
      return chunk;
    }
    if (watch !== this.#watch) {
      return this.read(offset);
    }
    throw new DittoError(
      'store/attachment-not-found',
      `The attachment ${this.id} was closed or deleted; fetch it again`,
    );
  }
}

/**
 * Stores a blob durably. The upload restarts if the leader changes meanwhile.
 *
 * @param pin called while the upload still pins the blob
 */
export async function upload<T>(
  connection: Connection,
  source: ChunkSource,
  pin: (id: string, length: number) => T,
): Promise<T> {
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
        return pin(stored.id, stored.len);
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
  return connection.request<{ id: string; len: number } | null>('attachments.finish', { upload, offset });
}
