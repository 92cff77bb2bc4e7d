import { decode } from '../cbor.ts';
import { logFailure } from '../logger.ts';
import type { Start, ToPage, ToWorker } from '../protocol.ts';
import { failureOf } from '../worker/leader.ts';
import type { DatabaseName } from '../worker/wasm.ts';
import { type Member, NativeDatabase } from './native-database.ts';
import type { NativeHost } from './native-host.ts';
import { NativeLog } from './native-log.ts';
import { NativeStream } from './native-stream.ts';
import { StatementWindow } from './native-window.ts';
import type { WorkerHandle } from './platform.ts';

/** Stands in for a client's worker, with a queue of a native host. */
export class NativeWorker implements WorkerHandle {
  readonly #host: NativeHost;
  readonly #directory: string;
  readonly #log: NativeLog;
  readonly #member: Member;
  readonly #window = new StatementWindow((commands) => this.#member.stream.send(commands));
  /** The database that the member has asked for admission last. */
  #database: NativeDatabase | undefined;
  #termination: Promise<void> | undefined;

  constructor(host: NativeHost, start: Start, receive: (message: ToPage) => void) {
    this.#host = host;
    this.#directory = decode<DatabaseName>(start.options).directory;
    const stream = new NativeStream(host, {
      onAnswer: (answer) => {
        this.#window.onAnswer(answer);
        receive({ type: 'answers', answers: [answer] });
      },
      onLoss: (message) => receive({ type: 'crashed', worker: start.worker, message }),
    });
    try {
      this.#log = NativeLog.acquire(host);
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
      this.#database = NativeDatabase.of(this.#host, this.#directory);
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

  async #delete(): Promise<ToPage> {
    const { start, stream } = this.#member;
    if (!(await this.#host.tryDeleteFolder?.(this.#directory, start))) {
      await this.#prepareFolder();
      await stream.request('database.delete', start.options);
    }
    return { type: 'closed' };
  }

  async #prepareFolder(): Promise<void> {
    await this.#log.ready;
    await this.#host.prepareFolder?.(this.#directory, this.#member.start);
  }
}
