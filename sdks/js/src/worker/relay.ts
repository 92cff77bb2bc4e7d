/** Both ends of the broadcast channels between a follower's worker and the leader's. Neither page's thread is on the way. */
import { encode } from '../cbor.ts';
import { type Failure, hex, names, type PageProbe, type ToPage, type ToWorker, VERSION } from '../protocol.ts';
import { released } from './election.ts';
import { observeLongTasks } from './progress.ts';
import type { Post, Sessions } from './sessions.ts';
import type { OpenOptions } from './wasm.ts';

const HEARTBEAT_MS = 1_000;
/** Heartbeats are counted and not timed, so that the sleep of a device does not look like a stopped leader. */
const MAX_MISSED_HEARTBEATS = 20;
/** A long task has phases that show no progress, such as a sort in memory. */
const LONG_TASK_GRACE_HEARTBEATS = 60;

/** The settings that all tabs of a database must agree on. Keys appear only as digests. */
interface Terms {
  version: string;
  directory: string;
  encryptionKey: string | undefined;
  settings: Record<string, string>;
}

/** A follower's request to join, which it repeats as its heartbeat. */
export interface Join {
  client: string;
  worker: string;
  terms: Terms;
}

export async function termsOf(options: OpenOptions): Promise<Terms> {
  const digest = async (value: unknown) =>
    hex(new Uint8Array(await crypto.subtle.digest('SHA-256', encode({ tabs: value }).slice())));
  const sorted = (fields: object) =>
    Object.entries(fields)
      .filter(([, value]) => value !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    version: VERSION,
    directory: options.directory,
    encryptionKey: options.encryptionKey && (await digest(options.encryptionKey)),
    settings: {
      databaseID: options.databaseID,
      connect: await digest(sorted(options.connect)),
      systemParameters: await digest(sorted(options.systemParameters)),
    },
  };
}

function conflict(leader: Terms, follower: Terms): Failure | undefined {
  const subject = `The database in ${leader.directory}`;
  const locked = (difference: string) => ({
    code: 'store/persistence-directory-locked',
    message: `${subject} is already open with ${difference}. Close that instance, or reload its tab`,
  });
  if (leader.version !== follower.version) {
    return locked(`version ${leader.version} of @ibid/sdk, and this is ${follower.version}`);
  }
  if (leader.encryptionKey && !follower.encryptionKey) {
    return { code: 'encryption/key-required', message: `${subject} is encrypted, and needs its key` };
  }
  if (!leader.encryptionKey && follower.encryptionKey) {
    return { code: 'encryption/key-unexpected', message: `${subject} is not encrypted, so it takes no key` };
  }
  if (leader.encryptionKey !== follower.encryptionKey) {
    return { code: 'encryption/key-invalid', message: `${subject} is encrypted with another key` };
  }
  const setting = Object.keys(leader.settings).find((name) => leader.settings[name] !== follower.settings[name]);
  return setting ? locked(`another value of config.${setting}`) : undefined;
}

/** The leader's end. It responds to heartbeats at once, and admits followers when the database is open. */
export function serveFollowers(leader: Join, opening: Promise<Sessions>): void {
  const channels = new Map<string, BroadcastChannel>();
  const probes = new BroadcastChannel(names.pageChannel(leader.worker));
  observeLongTasks((seconds) =>
    probes.postMessage({ type: 'working', seconds, followers: [...channels.keys()] } satisfies PageProbe),
  );

  async function serve({ client, worker, terms }: Join): Promise<void> {
    const channel = new BroadcastChannel(names.relayChannel(leader.worker, worker));
    const post: Post = (message) => channel.postMessage(message);
    channels.set(worker, channel);
    const sessions = await opening;
    const failure = conflict(leader.terms, terms);
    if (failure) {
      post({ type: 'rejected', failure });
    } else {
      channel.onmessage = ({ data }) => sessions.receive(client, data);
      sessions.attach(client, post);
    }
    await released(names.workerLock(worker));
    sessions.detach(client, post);
    channels.delete(worker);
    channel.close();
  }

  new BroadcastChannel(names.joinChannel(leader.worker)).onmessage = ({ data }: MessageEvent<Join>) => {
    const channel = channels.get(data.worker);
    if (channel) {
      channel.postMessage('pong');
    } else {
      serve(data);
    }
  };
}

/** The role of a worker while another one leads. It relays its page's messages, and reports a silent leader. */
export class Follower {
  readonly #toPage: Post;
  readonly #joins: BroadcastChannel;
  readonly #relay: BroadcastChannel;
  readonly #leaderPage: BroadcastChannel;
  readonly #timer: ReturnType<typeof setInterval>;
  #missed = { byWorker: 0, byPage: 0 };
  /** The heartbeats in which the leader's page has responded, since its worker last showed progress, less any grace. */
  #stalled = 0;
  #state: 'responsive' | 'busy' | 'stopped' = 'responsive';

  constructor(leader: string, join: Join, toPage: Post) {
    this.#toPage = toPage;
    this.#relay = new BroadcastChannel(names.relayChannel(leader, join.worker));
    this.#relay.onmessage = ({ data }: MessageEvent<ToPage | 'pong'>) => {
      this.#stalled = 0;
      this.#setMissed(0, 0);
      if (data !== 'pong') {
        toPage(data);
      }
    };
    this.#leaderPage = new BroadcastChannel(names.pageChannel(leader));
    this.#leaderPage.onmessage = ({ data }: MessageEvent<PageProbe>) => {
      if (data.type === 'pong') {
        this.#setMissed(this.#missed.byWorker, 0);
      } else if (data.type === 'working') {
        this.#stalled = -LONG_TASK_GRACE_HEARTBEATS;
        this.#setMissed(this.#missed.byWorker, 0);
      } else if (data.type === 'deposed') {
        toPage(data);
      }
    };
    this.#joins = new BroadcastChannel(names.joinChannel(leader));
    this.#joins.postMessage(join);
    this.#timer = setInterval(() => this.#beat(join), HEARTBEAT_MS);
  }

  receive(message: ToWorker): void {
    if (message.type === 'commands') {
      this.#relay.postMessage(message);
    } else {
      this.#toPage({ type: 'closed' });
    }
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#setMissed(0, 0);
    this.#joins.close();
    this.#relay.close();
    this.#leaderPage.close();
  }

  /** A silent leader gets no further heartbeats, because it responds to the queued ones when it runs again. */
  #beat(join: Join): void {
    if (this.#state === 'responsive') {
      this.#joins.postMessage(join);
    }
    if (this.#state !== 'stopped' && this.#missed.byWorker > 0) {
      this.#stalled += this.#missed.byPage === 0 ? 1 : 0;
      const silentSeconds = (Math.max(0, this.#stalled) * HEARTBEAT_MS) / 1000;
      this.#leaderPage.postMessage({ type: 'ping', silentSeconds } satisfies PageProbe);
    }
    this.#setMissed(this.#missed.byWorker + 1, this.#missed.byPage + 1);
  }

  #setMissed(byWorker: number, byPage: number): void {
    this.#missed = { byWorker, byPage };
    const silence = byPage > MAX_MISSED_HEARTBEATS ? 'stopped' : 'busy';
    const state = byWorker > MAX_MISSED_HEARTBEATS ? silence : 'responsive';
    if (state !== this.#state) {
      this.#state = state;
      this.#toPage({ type: 'leader', state });
    }
  }
}
