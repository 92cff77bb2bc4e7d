/**
 * In Node, all instances with one directory share a worker thread. That includes the instances of another copy of the package, which a hot reload or a
 * test runner has loaded. Copies of different versions call each other here, so `Member` and the public methods of `SharedThread` must stay compatible.
 */
import type { Worker } from 'node:worker_threads';
import { decode } from '../cbor.ts';
import { messageOf } from '../errors.ts';
import type { FromThread, Start, ToPage, ToThread, ToWorker } from '../protocol.ts';
import type { DatabaseName } from '../worker/wasm.ts';
import type { WorkerHandle } from './platform.ts';
import { processGlobal } from './process-global.ts';

const THREADS = Symbol.for('@ibid/sdk/threads');

interface Member {
  readonly start: Start;
  readonly receive: (message: ToPage) => void;
  /** Looks for a thread again, after the one that it waited for has ended. */
  readonly retry: () => void;
  keepsAlive: boolean;
}

/** Only an open thread admits members. From then on it keeps the identity that its directory had. */
type Phase = { name: 'opening' } | { name: 'open' | 'closing'; identity: string | undefined };

/** Joins the thread that has the directory, or starts one from the script. */
export function joinThread(script: string, start: Start, receive: (message: ToPage) => void): WorkerHandle {
  const { directory } = decode<DatabaseName>(start.options);
  const member: Member = { start, receive, retry: enter, keepsAlive: true };
  let thread: SharedThread;
  function enter(): void {
    // A deletion needs the directory's lock, which fails while the database is open.
    const existing = start.task === 'open' ? [...threads()].find((each) => each.holds(directory)) : undefined;
    thread = existing ?? new SharedThread(script, directory, member);
    existing?.add(member);
  }
  enter();
  return {
    post: (message) => thread.post(member, message),
    keepAlive(isNeeded) {
      member.keepsAlive = isNeeded;
      thread.updateKeepAlive();
    },
    terminate: () => thread.remove(member),
  };
}

function threads(): Set<SharedThread> {
  const global = processGlobal() as { [THREADS]?: Set<SharedThread> };
  global[THREADS] ??= new Set();
  return global[THREADS];
}

/** Is the same through a symbolic link, and differs for a new directory in the place of a removed one. */
export function identityOf(directory: string): string | undefined {
  try {
    const { dev, ino } = process.getBuiltinModule('node:fs').statSync(directory, { bigint: true });
    return `${dev}-${ino}`;
  } catch {
    return undefined; // a new thread creates the directory, or reports why it cannot
  }
}

class SharedThread {
  readonly #directory: string;
  readonly #worker: Worker;
  readonly #registry = threads();
  /** By the `worker` id of their starts. */
  readonly #members = new Map<string, Member>();
  readonly #waiting = new Set<Member>();
  #phase: Phase = { name: 'opening' };

  constructor(script: string, directory: string, first: Member) {
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    this.#directory = directory;
    // The application's flags, such as --input-type and --import, are not meant for the worker.
    this.#worker = new Worker(script, { workerData: first.start, execArgv: [] });
    let cause = 'its thread has exited';
    this.#worker.on('message', (message) => this.#receive(message));
    this.#worker.on('error', (error) => {
      cause = messageOf(error);
    });
    this.#worker.on('exit', () => this.#onExit(cause));
    this.#members.set(first.start.worker, first);
    this.#registry.add(this);
  }

  holds(directory: string): boolean {
    const identity = this.#identity();
    return identity ? identity === identityOf(directory) : directory === this.#directory;
  }

  add(member: Member): void {
    if (this.#phase.name === 'open') {
      const { client, worker, version, options, opening } = member.start;
      this.#members.set(worker, member);
      this.#send({ type: 'join', worker, client, version, options, opening });
    } else {
      this.#waiting.add(member);
    }
    this.updateKeepAlive();
  }

  /** Only the last member closes the database. Any other leaves when its client terminates it. */
  post(member: Member, message: ToWorker): void {
    const { worker } = member.start;
    if (message.type === 'commands') {
      this.#send({ ...message, worker });
    } else if (this.#members.size === 1 && this.#members.has(worker)) {
      this.#beginClosing();
      this.#send({ type: 'close', worker });
    } else {
      member.receive({ type: 'closed' });
    }
  }

  async remove(member: Member): Promise<void> {
    const { worker } = member.start;
    const wasMember = this.#members.delete(worker);
    this.#waiting.delete(member);
    if (wasMember && this.#members.size === 0) {
      this.#beginClosing();
      await this.#worker.terminate();
    } else if (wasMember) {
      this.#send({ type: 'leave', worker });
      this.updateKeepAlive();
    }
  }

  updateKeepAlive(): void {
    if (this.#phase.name !== 'open' || [...this.#members.values()].some((member) => member.keepsAlive)) {
      this.#worker.ref();
    } else {
      this.#worker.unref();
    }
  }

  #identity(): string | undefined {
    return 'identity' in this.#phase ? this.#phase.identity : identityOf(this.#directory);
  }

  #beginClosing(): void {
    this.#phase = { name: 'closing', identity: this.#identity() };
    this.updateKeepAlive();
  }

  #send(message: ToThread): void {
    this.#worker.postMessage(message);
  }

  #receive({ worker, message }: FromThread): void {
    if (message.type === 'yielding') {
      this.#yieldTo(this.#members.get(worker));
      return;
    }
    if (message.type === 'attached' && this.#phase.name === 'opening') {
      this.#phase = { name: 'open', identity: identityOf(this.#directory) };
      for (const member of this.#takeWaiting()) {
        this.add(member);
      }
    }
    this.#members.get(worker)?.receive(message);
  }

  #yieldTo(member: Member | undefined): void {
    this.#beginClosing();
    if (member) {
      this.remove(member);
      this.#waiting.add(member);
    }
  }

  #onExit(cause: string): void {
    this.#registry.delete(this);
    for (const [worker, member] of [...this.#members]) {
      member.receive({ type: 'crashed', worker, message: cause });
    }
    for (const member of this.#takeWaiting()) {
      member.retry();
    }
  }

  #takeWaiting(): Member[] {
    const members = [...this.#waiting];
    this.#waiting.clear();
    return members;
  }
}
