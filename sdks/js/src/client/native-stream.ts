import { decode, encode } from '../cbor.ts';
import { engineError } from '../errors.ts';
import type { Answer, Command, Failure } from '../protocol.ts';
import type { FramePipe, NativeHost } from './native-host.ts';

/** A frame begins with the length of its body, its id, and the length of a method's name or a status. See `ibid_stream_open` in ibid.h. */
const ID_AT = 4;
const LAST_BYTE_AT = 12;
const HEADER_BYTES = 13;
/** In the order of the statuses of ibid.h. */
const KINDS = ['reply', 'error', 'event'] as const;
/** The ids of this class's own requests lie above those of its user. */
const FIRST_OWN_ID = 2 ** 52;
const NO_BYTES = new Uint8Array(0);

export interface StreamListener {
  onAnswer(answer: Answer): void;
  /** The library has ended the stream by itself. */
  onLoss(cause: string): void;
}

/** One queue of a native host. */
export class NativeStream {
  readonly #pipe: FramePipe;
  readonly #listener: StreamListener;
  readonly #closed = Promise.withResolvers<void>();
  readonly #requests = new Map<number, PromiseWithResolvers<unknown>>();
  #nextOwnId = FIRST_OWN_ID;
  #isClosing = false;
  readonly #header = new Uint8Array(HEADER_BYTES);
  /** The answer whose body is arriving; undefined while a header is. */
  #answer: Answer | undefined;
  /** The bytes of that header or body that have arrived. */
  #received = 0;

  constructor(host: NativeHost, listener: StreamListener) {
    this.#listener = listener;
    this.#pipe = host.openPipe({ onData: (chunk) => this.#receive(chunk), onClosed: (cause) => this.#onClosed(cause) });
  }

  send(commands: Command[]): void {
    const parts = commands.flatMap((command) => {
      if (command.type === 'call') {
        return frameOf(command.id, command.method, command.args);
      }
      return command.type === 'cancel' ? frameOf(command.id, '', NO_BYTES) : [];
    });
    if (this.#pipe.isWritable && parts.length > 0) {
      this.#pipe.write(parts);
    }
  }

  /** Makes a request whose answer the listener does not get. The arguments may be CBOR already. */
  request<T>(method: string, args: object = {}): Promise<T> {
    if (!this.#pipe.isWritable) {
      return Promise.reject(engineError('store/closed', `The stream to the native library has ended before ${method}`));
    }
    const id = this.#nextOwnId++;
    const outcome = Promise.withResolvers<unknown>();
    this.#requests.set(id, outcome);
    this.#pipe.write(frameOf(id, method, ArrayBuffer.isView(args) ? (args as Uint8Array) : encode(args)));
    return outcome.promise as Promise<T>;
  }

  /** Whether the stream keeps the process from exiting, as it does at first. */
  keepAlive(isNeeded: boolean): void {
    this.#pipe.keepAlive?.(isNeeded);
  }

  /** Resolves once the library has closed the queue. */
  close(): Promise<void> {
    this.#isClosing = true;
    this.#pipe.end();
    return this.#closed.promise;
  }

  #receive(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      const part = this.#answer?.body ?? this.#header;
      const count = Math.min(part.length - this.#received, chunk.length - at);
      part.set(chunk.subarray(at, at + count), this.#received);
      at += count;
      this.#received += count;
      if (this.#received === part.length) {
        const complete = this.#answer;
        this.#received = 0;
        this.#answer = complete ? undefined : this.#emptyAnswer();
        if (complete) {
          this.#deliver(complete);
        }
      }
    }
  }

  #emptyAnswer(): Answer {
    const view = new DataView(this.#header.buffer);
    return {
      id: Number(view.getBigUint64(ID_AT)),
      kind: KINDS[view.getUint8(LAST_BYTE_AT) as 0 | 1 | 2],
      body: new Uint8Array(view.getUint32(0)),
    };
  }

  #deliver(answer: Answer): void {
    const request = this.#requests.get(answer.id);
    this.#requests.delete(answer.id);
    if (!request) {
      this.#listener.onAnswer(answer);
    } else if (answer.kind === 'error') {
      const { code, message } = decode<Failure>(answer.body);
      request.reject(engineError(code, message));
    } else {
      request.resolve(decode(answer.body));
    }
  }

  #onClosed(cause: string): void {
    for (const request of this.#requests.values()) {
      request.reject(engineError('store/closed', `A call of the native library has no answer: ${cause}`));
    }
    this.#closed.resolve();
    if (!this.#isClosing) {
      this.#listener.onLoss(cause);
    }
  }
}

function frameOf(id: number, method: string, body: Uint8Array): Uint8Array[] {
  const head = new Uint8Array(HEADER_BYTES + method.length);
  const view = new DataView(head.buffer);
  view.setUint32(0, body.length);
  view.setBigUint64(ID_AT, BigInt(id));
  view.setUint8(LAST_BYTE_AT, method.length);
  for (let i = 0; i < method.length; i++) {
    head[HEADER_BYTES + i] = method.charCodeAt(i);
  }
  return [head, body];
}
