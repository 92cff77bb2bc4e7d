import { decode, encode } from '../cbor.ts';
import type { FreshArguments } from '../connection.ts';
import { asDittoError, DittoError, engineError } from '../errors.ts';
import { callHandler } from '../logger.ts';
import { ACK_BYTES, type Answer, batching, type Command, type Commands, type Failure, sizeOf } from '../protocol.ts';

const MAX_CALLS = 250_000;
const MAX_BYTES = 512 << 20;

/** The watches and setters for whose effects an application waits, and which therefore keep Node's process alive as requests do. */
const AWAITED_WATCHES = new Set([
  'store.observe',
  'sync.start',
  'sync.arrival',
  'sync.completion',
  'auth.login',
  'attachments.fetch',
]);

/** See `Connection`. Only a request delays closing, and fails in an outage. */
export type CallKind = 'request' | 'watch' | 'setter';

interface Call {
  readonly kind: CallKind;
  readonly method: string;
  readonly args: Uint8Array;
  readonly freshArgs: FreshArguments | undefined;
  readonly onEvent: (value: never) => void;
  readonly onValue: (value: never) => void;
  readonly onError: (error: DittoError) => void;
  wasSent: boolean;
  crashes: number;
}

/**
 * A call that gets no response through this many crashes may be their cause, and is not sent again. Requests are
 * dropped first, so that a bad statement ends no observer. Other watches run no query of their own, or need not
 * respond.
 */
function crashLimit(call: Call): number {
  if (call.kind === 'request') {
    return 3;
  }
  return call.method === 'store.observe' ? 8 : Number.POSITIVE_INFINITY;
}

/** A client's pending requests, its watches and its last setters. Each new session gets all of them, in the order of their ids. */
export class PendingCalls {
  readonly #calls = new Map<number, Call>();
  readonly #onChange: () => void;
  #session: { send(command: Command): void; unacknowledged: number } | undefined;
  #nextId = 1;
  #requests = 0;
  #awaitedWatches = 0;
  #bytes = 0;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get hasRequests(): boolean {
    return this.#requests > 0;
  }

  get areAwaited(): boolean {
    return this.#requests + this.#awaitedWatches > 0;
  }

  add(
    kind: CallKind,
    method: string,
    args: object,
    onValue: Call['onValue'],
    onError: Call['onError'],
    onEvent = onValue,
  ): number {
    const freshArgs = typeof args === 'function' ? (args as FreshArguments) : undefined;
    const call = {
      kind,
      method,
      args: encode(freshArgs?.(false) ?? args),
      freshArgs,
      onEvent,
      onValue,
      onError,
      wasSent: this.#session !== undefined,
      crashes: 0,
    };
    if (this.#calls.size >= MAX_CALLS || this.#bytes >= MAX_BYTES) {
      throw new DittoError(
        'validation/size-limit-exceeded',
        `${this.#calls.size} calls with ${this.#bytes >> 20} MiB of arguments already wait for the database. Await some before making more`,
      );
    }
    const id = this.#nextId++;
    this.#calls.set(id, call);
    this.#session?.send({ type: 'call', id, method, args: call.args });
    this.#count(call, 1);
    return id;
  }

  cancel(id: number): void {
    const call = this.#calls.get(id);
    if (call) {
      // A setter must still run, and the native library drops a cancelled call that has not started.
      if (call.kind !== 'setter') {
        this.#session?.send({ type: 'cancel', id });
      }
      this.#remove(id, call);
    }
  }

  attach(session: string, post: (message: Commands) => void): void {
    const send = batching<Command>((commands) => post({ type: 'commands', session, commands }));
    this.#session = { send, unacknowledged: 0 };
    for (const [id, call] of this.#calls) {
      const args = call.freshArgs ? encode(call.freshArgs(call.wasSent)) : call.args;
      call.wasSent = true;
      send({ type: 'call', id, method: call.method, args });
    }
  }

  receive(answer: Answer): void {
    this.#acknowledge(sizeOf(answer));
    const call = this.#calls.get(answer.id);
    if (!call) {
      return;
    }
    if (answer.kind === 'error' || (answer.kind === 'reply' && call.kind !== 'setter')) {
      this.#remove(answer.id, call);
    } else if (call.kind !== 'request') {
      call.crashes = 0;
    }
    try {
      const value: unknown = decode(answer.body);
      if (answer.kind === 'error') {
        this.#fail(answer.id, call, engineError((value as Failure).code, (value as Failure).message));
      } else {
        callHandler(`The handler of ${call.method}`, () =>
          (answer.kind === 'event' ? call.onEvent : call.onValue)(value as never),
        );
      }
    } catch (undecodable) {
      this.#fail(answer.id, call, asDittoError(undecodable));
    }
  }

  countCrash(error: DittoError): void {
    for (const call of this.#calls.values()) {
      call.crashes++;
    }
    this.#failWhere((call) => call.crashes >= crashLimit(call), error);
  }

  failRequests(error: DittoError): void {
    this.#failWhere((call) => call.kind === 'request', error);
  }

  failAwaitedWatches(error: DittoError): void {
    this.#failWhere((call) => AWAITED_WATCHES.has(call.method), error);
  }

  /** Drops the watches and setters without notifying them. */
  cancelWatches(): void {
    for (const [id, call] of this.#calls) {
      if (call.kind !== 'request') {
        this.cancel(id);
      }
    }
  }

  #failWhere(predicate: (call: Call) => boolean, error: DittoError): void {
    for (const [id, call] of [...this.#calls].filter(([, call]) => predicate(call))) {
      this.#fail(id, call, error);
    }
  }

  #fail(id: number, call: Call, error: DittoError): void {
    this.cancel(id);
    callHandler(`The error handler of ${call.method}`, () => call.onError(error));
  }

  #remove(id: number, call: Call): void {
    this.#calls.delete(id);
    this.#count(call, -1);
  }

  #count(call: Call, sign: 1 | -1): void {
    this.#requests += call.kind === 'request' ? sign : 0;
    this.#awaitedWatches += AWAITED_WATCHES.has(call.method) ? sign : 0;
    this.#bytes += sign * call.args.length;
    this.#onChange();
  }

  #acknowledge(bytes: number): void {
    const session = this.#session;
    if (!session) {
      throw new Error('an answer came before its session');
    }
    session.unacknowledged += bytes;
    if (session.unacknowledged >= ACK_BYTES) {
      session.send({ type: 'ack', bytes: session.unacknowledged });
      session.unacknowledged = 0;
    }
  }
}
