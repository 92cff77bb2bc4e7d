/** The worker thread of a database in Node, which serves all of its instances. An uncaught error ends the thread, and the clients start another. */

import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { decode } from '../cbor.ts';
import type { FromThread, Start, ToThread } from '../protocol.ts';
import { runDeletion } from './deletion.ts';
import { deleteDisk, openDisk } from './disk-node.ts';
import { failureOf } from './leader.ts';
import { migrate } from './migration-node.ts';
import { openNetwork } from './network-node.ts';
import { type Post, Sessions } from './sessions.ts';
import { type Applicant, admission, joinOf } from './terms.ts';
import { type DatabaseName, type Engine, openEngine } from './wasm.ts';

const start: Start = workerData;
const port = parentPort as MessagePort;

function postTo(worker: string): (message: FromThread['message']) => void {
  return (message) => port.postMessage({ worker, message } satisfies FromThread);
}

/** Serves the first instance, and admits further ones by the rules for tabs. */
class Instances {
  readonly #engine: Engine;
  readonly #sessions: Sessions;
  readonly #byWorker = new Map<string, { client: string; post: Post }>();
  /** The instances that wait for their admission, and have not left meanwhile. */
  readonly #applicants = new Set<string>();
  #isYielding = false;

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#sessions = new Sessions(engine);
    this.#attach(start);
  }

  receive(message: ToThread): void {
    if (message.type === 'join') {
      this.#admit(message);
      return;
    }
    this.#applicants.delete(message.worker);
    const instance = this.#byWorker.get(message.worker);
    if (!instance) {
      if (message.type === 'close') {
        postTo(message.worker)({ type: 'closed' });
      }
      return;
    }
    const { client, post } = instance;
    if (message.type === 'commands') {
      this.#sessions.receive(client, message);
    } else if (message.type === 'leave') {
      this.#byWorker.delete(message.worker);
      this.#sessions.detach(client, post);
    } else {
      this.#close(client).then(
        () => post({ type: 'closed' }),
        (thrown) => post({ type: 'closed', failure: failureOf(thrown) }),
      );
    }
  }

  #attach({ client, worker }: Applicant): void {
    const post = postTo(worker);
    this.#byWorker.set(worker, { client, post });
    this.#sessions.attach(client, post);
  }

  async #admit(applicant: Applicant): Promise<void> {
    this.#applicants.add(applicant.worker);
    const verdict = admission(await joinOf(start), await joinOf(applicant));
    if (!this.#applicants.delete(applicant.worker)) {
      return;
    }
    const post = postTo(applicant.worker);
    if (verdict.type === 'yield' || this.#isYielding) {
      this.#isYielding = true;
      post({ type: 'yielding' });
      for (const instance of this.#byWorker.values()) {
        instance.post({ type: 'takeover', isServed: true });
      }
    } else if (verdict.type === 'admit') {
      this.#attach(applicant);
    } else {
      post(
        verdict.type === 'reject'
          ? { type: 'rejected', failure: verdict.failure }
          : { type: 'takeover', isServed: false },
      );
    }
  }

  async #close(lastClient: string): Promise<void> {
    await this.#sessions.drain(lastClient);
    await this.#engine.close();
  }
}

if (start.task === 'delete') {
  runDeletion(start, ({ directory }, erase) => deleteDisk(directory, erase)).then(postTo(start.worker));
} else if (start.task === 'migrate') {
  migrate(decode<DatabaseName>(start.options).directory, start).then(
    () => postTo(start.worker)({ type: 'closed' }),
    (thrown) => postTo(start.worker)({ type: 'rejected', failure: failureOf(thrown) }),
  );
} else {
  // The port keeps the thread running, and holds its messages until it has a listener.
  port.ref();
  openEngine(start, { openNetwork, openDisk }).then(
    (engine) => {
      const instances = new Instances(engine);
      port.on('message', (message) => instances.receive(message));
    },
    (thrown) => postTo(start.worker)({ type: 'rejected', failure: failureOf(thrown) }),
  );
}
