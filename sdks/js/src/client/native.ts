import { decode } from '../cbor.ts';
import { formatOf } from '../folder-format.ts';
import { logFailure } from '../logger.ts';
import type { Start, ToPage, ToWorker } from '../protocol.ts';
import { failureOf } from '../worker/leader.ts';
import type { DatabaseName } from '../worker/wasm.ts';
import { type Member, NativeDatabase } from './native-database.ts';
import type { NativeLibrary } from './native-library.ts';
import { NativeLog } from './native-log.ts';
import { NativeStream } from './native-stream.ts';
import { StatementWindow } from './native-window.ts';
import type { WorkerHandle } from './platform.ts';

/** Runs a task in a worker thread with the Wasm, which alone reads its own folders. */
export type WasmTask = (start: Start) => Promise<void>;

/** Stands in for a client's worker, with a queue of the native library. */
export class NativeWorker implements WorkerHandle {
  readonly #library: NativeLibrary;
  readonly #directory: string;
  readonly #runOnWasm: WasmTask;
  readonly #log: NativeLog;
  readonly #member: Member;
  readonly #window = new StatementWindow((commands) => this.#member.stream.send(commands));
  /** The database that the member has asked for admission last. */
  #database: NativeDatabase | undefined;
  #termination: Promise<void> | undefined;

  constructor(library: NativeLibrary, start: Start, receive: (message: ToPage) => void, runOnWasm: WasmTask) {
    this.#library = library;
    this.#directory = decode<DatabaseName>(start.options).directory;
    this.#runOnWasm = runOnWasm;
    const stream = new NativeStream(library, {
      onAnswer: (answer) => {
        this.#window.onAnswer(answer);
        receive({ type: 'answers', answers: [answer] });
      },
      onLoss: (message) => receive({ type: 'crashed', worker: start.worker, message }),
    });
    try {
      this.#log = NativeLog.acquire(library);
    } catch (thrown) {
      stream.close();
      throw thrown;
    }
    this.#member = { start, stream, receive, prepareFolder: () => this.#prepareFolder() };
    (start.task === 'open' ? this.#open() : this.#delete()).then(receive, (thrown) =>
      receive({ type: 'rejected', failure: failureOf(thrown) }),
    );
  }

  /** The client terminates a worker that has closed, and waits for that. */
  post(message: ToWorker): void {
    if (message.type === 'commands') {
      this.#window.send(message.commands);
    } else {
      this.#member.receive({ type: 'closed' });
    }
  }

  keepAlive(isNeeded: boolean): void {
    this.#member.stream.keepAlive(isNeeded || this.#termination !== undefined);
  }

  terminate(): Promise<void> {
    this.#member.stream.keepAlive(true);
    this.#termination ??= (this.#database?.leave(this.#member) ?? this.#member.stream.close())
      .catch(logFailure(`Closing the database in ${this.#directory}`))
      .then(() => this.#log.release());
    return this.#termination;
  }

  async #open(): Promise<ToPage> {
    while (!this.#termination) {
      this.#database = NativeDatabase.of(this.#library, this.#directory);
      switch (await this.#database.enter(this.#member)) {
        case 'admitted':
          return { type: 'attached', session: this.#member.start.worker };
        case 'dismissed':
          return { type: 'takeover', isServed: false };
        case 'retry':
          await this.#database.ended;
      }
    }
    return { type: 'closed' };
  }

  /** A folder of the Wasm is deleted as it is, because its migration would need the key and free space. */
  async #delete(): Promise<ToPage> {
    const { start, stream } = this.#member;
    if (formatOf(this.#directory) === 'wasm') {
      await this.#runOnWasm(start);
    } else {
      await this.#prepareFolder();
      await stream.request('database.delete', start.options);
    }
    return { type: 'closed' };
  }

  async #prepareFolder(): Promise<void> {
    await this.#log.ready;
    if (formatOf(this.#directory) !== 'other') {
      await this.#runOnWasm({ ...this.#member.start, task: 'migrate' });
    }
  }
}
