import { messageOf } from '../errors.ts';
import type { Failure, Start, ToPage, ToWorker } from '../protocol.ts';
import { type Post, Sessions } from './sessions.ts';
import type { Engine } from './wasm.ts';

export function failureOf(thrown: unknown): Failure {
  const code = (thrown as Partial<Failure> | undefined)?.code;
  return { code: typeof code === 'string' ? code : 'internal', message: messageOf(thrown) };
}

/** The role of the worker that runs the engine. It serves its own page, and `sessions` accepts further clients. */
export class Leader {
  /** Resolves when the database is open, and never if opening fails. */
  readonly sessions: Promise<Sessions>;
  readonly #client: string;
  readonly #toPage: Post;
  readonly #engine: Promise<Engine>;
  #open: Sessions | undefined;

  constructor(start: Start, engine: Promise<Engine>, toPage: Post) {
    this.#client = start.client;
    this.#toPage = toPage;
    this.#engine = engine;
    this.sessions = new Promise((resolve) => {
      engine.then(
        (opened) => {
          this.#open = new Sessions(opened);
          this.#open.attach(start.client, toPage);
          resolve(this.#open);
        },
        (thrown) => toPage({ type: 'rejected', failure: failureOf(thrown) }),
      );
    });
  }

  receive(message: ToWorker): void {
    if (message.type === 'commands') {
      this.#open?.receive(this.#client, message);
    } else {
      this.#close().then(
        () => this.#toPage({ type: 'closed' }),
        (thrown) => this.#toPage({ type: 'closed', failure: failureOf(thrown) }),
      );
    }
  }

  reportCrash(message: ToPage): void {
    this.#open?.stop(message);
  }

  async #close(): Promise<void> {
    await (await this.sessions).drain(this.#client);
    await (await this.#engine).close();
  }
}
