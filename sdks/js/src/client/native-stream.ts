import type { Socket } from 'node:net';
import { decode, encode } from '../cbor.ts';
import { engineError, messageOf } from '../errors.ts';
import type { Answer, Command, Failure } from '../protocol.ts';
import type { NativeLibrary } from './native-library.ts';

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

/**
 * One queue of the native library. It is a socket, so no thread of Node waits for the engine. When the thread that owns the socket ends in any way,
 * Node closes it, and the library then closes the queue.
 */
export class NativeStream {
  readonly #socket: Socket;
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

  constructor(library: NativeLibrary, listener: StreamListener) {
    const { Socket } = process.getBuiltinModule('node:net');
    this.#listener = listener;
    this.#socket = new Socket({ fd: library.openStream(), readable: true, writable: true });
    let cause = 'the native library has closed its stream';
    this.#socket.on('data', (chunk: Uint8Array) => this.#receive(chunk));
    this.#socket.on('error', (error) => {
      cause = messageOf(error);
    });
    this.#socket.on('close', () => this.#onClosed(cause));
  }

  send(commands: Command[]): void {
    this.#socket.cork();
    for (const command of commands) {
      if (command.type === 'call') {
        this.#write(command.id, command.method, command.args);
      } else if (command.type === 'cancel') {
        this.#write(command.id, '', NO_BYTES);
      }
    }
    this.#socket.uncork();
  }

  /** Makes a request whose answer the listener does not get. The arguments may be CBOR already. */
  request<T>(method: string, args: object = {}): Promise<T> {
    if (!this.#socket.writable) {
      return Promise.reject(engineError('store/closed', `The stream to the native library has ended before ${method}`));
    }
    const id = this.#nextOwnId++;
    const outcome = Promise.withResolvers<unknown>();
    this.#requests.set(id, outcome);
    this.#write(id, method, ArrayBuffer.isView(args) ? (args as Uint8Array) : encode(args));
    return outcome.promise as Promise<T>;
  }

  /** Whether the stream keeps the process from exiting, as it does at first. */
  keepAlive(isNeeded: boolean): void {
    if (isNeeded) {
      this.#socket.ref();
    } else {
      this.#socket.unref();
    }
  }

  /** Resolves once the library has closed the queue. */
  close(): Promise<void> {
    this.#isClosing = true;
    this.#socket.ref().end();
    return this.#closed.promise;
  }

  #write(id: number, method: string, body: Uint8Array): void {
    if (this.#socket.writable) {
      const head = new Uint8Array(HEADER_BYTES + method.length);
      const view = new DataView(head.buffer);
      view.setUint32(0, body.length);
      view.setBigUint64(ID_AT, BigInt(id));
      view.setUint8(LAST_BYTE_AT, method.length);
      for (let i = 0; i < method.length; i++) {
        head[HEADER_BYTES + i] = method.charCodeAt(i);
      }
      this.#socket.write(head);
      this.#socket.write(body);
    }
  }

  #receive(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length; ) {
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
