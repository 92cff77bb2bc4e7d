import { decode } from '../cbor.ts';
import type { Answer, Command } from '../protocol.ts';

/** Enough for writes to share their fsyncs, and well below the limit of the library's queue. */
const MAX_STATEMENTS = 2_048;
const MAX_BYTES = 2 << 20;

type Call = Extract<Command, { type: 'call' }>;

/** A statement from the callback of a transaction must not wait, because the earlier ones may wait for that transaction. */
function mayWait(command: Command): command is Call {
  const isStatement = command.type === 'call' && command.method === 'store.execute';
  return isStatement && !decode<{ isNested?: boolean }>(command.args).isNested;
}

const mayOvertake = (command: Command) =>
  command.type === 'ack' || (command.type === 'call' && command.method === 'store.next');

/**
 * Limits the statements in flight, so that a bulk import waits here and does not overfill the library's queue. Any other call first sends the whole
 * backlog, and thus keeps its order and never waits. `PendingCalls` bounds the backlog.
 */
export class StatementWindow {
  readonly #post: (commands: Command[]) => void;
  /** The oldest comes first. */
  readonly #backlog = new Set<Call>();
  /** The bytes of each statement in flight, by its id. */
  readonly #inFlight = new Map<number, number>();
  #bytes = 0;

  constructor(post: (commands: Command[]) => void) {
    this.#post = post;
  }

  send(commands: Command[]): void {
    let ready: Command[] = [];
    for (const command of commands) {
      if (mayWait(command)) {
        this.#backlog.add(command);
      } else if (mayOvertake(command) || this.#backlog.size === 0) {
        ready.push(command);
      } else {
        ready = ready.concat(
          this.#take(() => true),
          command,
        );
      }
      if (command.type === 'cancel') {
        this.#remove(command.id);
      }
    }
    this.#post(ready.concat(this.#takeWhileRoom()));
  }

  /** The window refills once it is half empty, so that statements travel in batches. */
  onAnswer({ id, kind }: Answer): void {
    if (kind !== 'event') {
      this.#remove(id);
    }
    if (this.#backlog.size > 0 && this.#inFlight.size < MAX_STATEMENTS / 2 && this.#bytes < MAX_BYTES / 2) {
      this.#post(this.#takeWhileRoom());
    }
  }

  #remove(id: number): void {
    this.#bytes -= this.#inFlight.get(id) ?? 0;
    this.#inFlight.delete(id);
  }

  #takeWhileRoom(): Call[] {
    return this.#take(() => this.#inFlight.size < MAX_STATEMENTS && this.#bytes < MAX_BYTES);
  }

  #take(hasRoom: () => boolean): Call[] {
    const taken = [];
    for (const call of this.#backlog) {
      if (!hasRoom()) break;
      this.#backlog.delete(call);
      this.#inFlight.set(call.id, call.args.length);
      this.#bytes += call.args.length;
      taken.push(call);
    }
    return taken;
  }
}
