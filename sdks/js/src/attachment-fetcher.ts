import { Attachment, type AttachmentToken, copyMetadata } from './attachment.ts';
import { newHandle, Pin } from './attachment-content.ts';
import { requireOptionalFunction } from './checks.ts';
import type { Connection, Watch } from './connection.ts';
import { DittoError } from './errors.ts';
import { callHandler, Logger } from './logger.ts';

export type AttachmentFetchEventCompleted = { type: 'Completed'; attachment: Attachment };
export type AttachmentFetchEventProgress = { type: 'Progress'; downloadedBytes: number; totalBytes: number };
/** No document refers to the attachment any more. */
export type AttachmentFetchEventDeleted = { type: 'Deleted' };
export type AttachmentFetchEvent =
  AttachmentFetchEventCompleted | AttachmentFetchEventProgress | AttachmentFetchEventDeleted;
export type AttachmentFetchEventType = AttachmentFetchEvent['type'];
export type AttachmentFetchHandler = (event: AttachmentFetchEvent) => unknown;

type EngineEvent = { type: 'Completed' } | AttachmentFetchEventProgress | AttachmentFetchEventDeleted;

/**
 * A fetch, which waits for the attachment's data however long the device is offline. Await it to get the attachment.
 */
export class AttachmentFetcher implements PromiseLike<Attachment> {
  /** Rejects if the fetch fails or is stopped, or the attachment is deleted. */
  readonly attachment: Promise<Attachment>;
  readonly #outcome = Promise.withResolvers<Attachment>();
  readonly #connection: Connection;
  readonly #handle = newHandle();
  readonly #token: Required<AttachmentToken>;
  readonly #handler: AttachmentFetchHandler | undefined;
  readonly #inFlight: Set<AttachmentFetcher>;
  readonly #watch: Watch;

  /** @internal */
  constructor(
    connection: Connection,
    inFlight: Set<AttachmentFetcher>,
    token: AttachmentToken,
    handler?: AttachmentFetchHandler,
  ) {
    if (typeof token?.id !== 'string' || !['number', 'bigint'].includes(typeof token.len)) {
      throw new DittoError(
        'store/attachment-token-invalid',
        'An attachment token needs a string "id" and a number "len"',
      );
    }
    requireOptionalFunction(handler, 'The second argument of fetchAttachment');
    this.#connection = connection;
    this.#token = { id: token.id, len: token.len, metadata: copyMetadata(token.metadata ?? {}) };
    this.#handler = handler;
    this.#inFlight = inFlight;
    this.attachment = this.#outcome.promise;
    this.attachment.catch(() => {}); // an app that has a handler need not await
    this.#watch = connection.watch<EngineEvent>(
      'attachments.fetch',
      { handle: this.#handle, token: this.#token },
      (event) => this.#onEvent(event),
      (error) => {
        Logger.error(`Fetching the attachment ${token.id} failed: ${error.message}`);
        this.abort(error);
      },
    );
    inFlight.add(this);
  }

  /** Ends the fetch without another event. A later fetch resumes it. */
  stop(): void {
    this.abort(
      new DittoError('store/failed-to-fetch-attachment', `The fetch of the attachment ${this.#token.id} was stopped`),
    );
  }

  // biome-ignore lint/suspicious/noThenProperty: a fetcher is awaited, as in Ditto's API
  then<A = Attachment, B = never>(
    onFulfilled?: ((attachment: Attachment) => A | PromiseLike<A>) | null,
    onRejected?: ((error: DittoError) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    return this.attachment.then(onFulfilled, onRejected);
  }

  /** @internal */
  abort(error: DittoError): void {
    if (this.#inFlight.has(this)) {
      this.#outcome.reject(error);
      this.#end();
      // The engine may have completed the fetch meanwhile.
      this.#connection.end('attachments.release', { handle: this.#handle });
    }
  }

  #end(): void {
    this.#watch.cancel();
    this.#inFlight.delete(this);
  }

  #onEvent(event: EngineEvent): void {
    const { id, len, metadata } = this.#token;
    if (event.type === 'Completed') {
      const attachment = new Attachment(
        new Pin(this.#connection, this.#handle, { id, len: Number(len) }, false),
        metadata,
      );
      this.#outcome.resolve(attachment);
      this.#end();
      this.#report({ type: 'Completed', attachment });
      return;
    }
    if (event.type === 'Deleted') {
      this.abort(new DittoError('store/attachment-not-found', `No document refers to the attachment ${id} any more`));
    }
    this.#report(event);
  }

  #report(event: AttachmentFetchEvent): void {
    callHandler('An attachment fetch handler', () => this.#handler?.(event));
  }
}
