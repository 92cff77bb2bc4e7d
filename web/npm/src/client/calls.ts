import { decode, encode } from '../cbor.ts';
import { asDittoError, DittoError, engineError } from '../errors.ts';
import { callHandler } from '../logger.ts';
import { ACK_BYTES, type Answer, batching, type Command, type Commands, type Failure, sizeOf } from '../protocol.ts';

const MAX_CALLS = 250_000;
const MAX_BYTES = 512 << 20;

/** A request that was unanswered in this many crashes may be their cause, and is not sent again. */
const MAX_CRASHES = 3;

interface Call {
  readonly isRequest: boolean;
  readonly method: string;
  readonly args: Uint8Array;
  readonly freshArgs: (() => object) | undefined;
  readonly onEvent: (value: never) => void;
  readonly onValue: (value: never) => void;
  readonly onError: (error: DittoError) => void;
  crashes: number;
}

/** A client's unanswered requests and its watches. Each new session gets all of them, in the order of their ids. */
export class PendingCalls {
  readonly #calls = new Map<number, Call>();
  readonly #onChange: () => void;
  #session: { send(command: Command): void; unacknowledged: number } | undefined;
  #nextId = 1;
  #requests = 0;
  #bytes = 0;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get hasRequests(): boolean {
    return this.#requests > 0;
  }

  add(
    kind: 'request' | 'watch',
    method: string,
    args: object,
    onValue: Call['onValue'],
    onError: Call['onError'],
    onEvent = onValue,
  ): number {
    const freshArgs = typeof args === 'function' ? (args as () => object) : undefined;
    const call = {
      isRequest: kind === 'request',
      method,
      args: encode(freshArgs?.() ?? args),
      freshArgs,
      onEvent,
      onValue,
      onError,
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
    this.#requests += Number(call.isRequest);
    this.#bytes += call.args.length;
    this.#session?.send({ type: 'call', id, method, args: call.args });
    this.#onChange();
    return id;
  }

  cancel(id: number): void {
    const call = this.#calls.get(id);
    if (call) {
      this.#session?.send({ type: 'cancel', id });
      this.#remove(id, call);
    }
  }

  attach(session: string, post: (message: Commands) => void): void {
    const send = batching<Command>((commands) => post({ type: 'commands', session, commands }));
    this.#session = { send, unacknowledged: 0 };
    for (const [id, { method, args, freshArgs }] of this.#calls) {
      send({ type: 'call', id, method, args: freshArgs ? encode(freshArgs()) : args });
    }
  }

  receive(answer: Answer): void {
    this.#acknowledge(sizeOf(answer));
    const call = this.#calls.get(answer.id);
    if (!call) {
      return;
    }
    if (answer.kind !== 'event') {
      this.#remove(answer.id, call);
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
    this.#failWhere((call) => call.isRequest && ++call.crashes >= MAX_CRASHES, error);
  }

  failRequests(error: DittoError): void {
    this.#failWhere((call) => call.isRequest, error);
  }

  /** Drops the watches without telling them. */
  cancelWatches(): void {
    for (const [id, call] of this.#calls) {
      if (!call.isRequest) {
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
    this.#requests -= Number(call.isRequest);
    this.#bytes -= call.args.length;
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
