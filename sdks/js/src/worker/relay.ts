/** Both ends of the broadcast channels between a follower's worker and the leader's. Neither page's thread is on the way. */
import { names, type PageProbe, TAKEOVER_LIMIT_MS, type ToPage, type ToWorker } from '../protocol.ts';
import { released } from './election.ts';
import { observeLongTasks } from './progress.ts';
import type { Post, Sessions } from './sessions.ts';
import { admission, type Join } from './terms.ts';

const HEARTBEAT_MS = 1_000;
/** Heartbeats are counted and not timed, so that the sleep of a device does not look like a stopped leader. */
const MAX_MISSED_HEARTBEATS = 20;
/** A long task has phases that show no progress, such as a sort in memory. */
const LONG_TASK_GRACE_HEARTBEATS = 60;

const delay = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** The leader's end. It responds to heartbeats at once, and admits followers when the database is open. */
export function serveFollowers(leader: Join, opening: Promise<Sessions>, toPage: Post): void {
  /** The followers that have a session, each with the promise of its end. */
  const admitted = new Map<Post, Promise<void>>();
  let handover: Promise<void> | undefined;
  const channels = new Map<string, BroadcastChannel>();
  const probes = new BroadcastChannel(names.pageChannel(leader.worker));
  observeLongTasks((seconds) =>
    probes.postMessage({ type: 'working', seconds, followers: [...channels.keys()] } satisfies PageProbe),
  );

  /** The followers leave first, since their last calls need the engine. */
  async function handOver(): Promise<void> {
    for (const post of admitted.keys()) {
      post({ type: 'takeover', isServed: true });
    }
    await Promise.race([Promise.all(admitted.values()), delay(TAKEOVER_LIMIT_MS)]);
    toPage({ type: 'takeover', isServed: true });
    // The page ends this worker, unless it hangs.
    await delay(TAKEOVER_LIMIT_MS);
    self.close();
  }

  async function serve(join: Join): Promise<void> {
    const { client, worker } = join;
    const channel = new BroadcastChannel(names.relayChannel(leader.worker, worker));
    const post: Post = (message) => channel.postMessage(message);
    channels.set(worker, channel);
    const sessions = await opening;
    const ended = released(names.workerLock(worker));
    const verdict = admission(leader, join);
    if (verdict.type === 'reject') {
      post({ type: 'rejected', failure: verdict.failure });
    } else if (verdict.type === 'dismiss') {
      post({ type: 'takeover', isServed: false });
    } else if (verdict.type === 'yield') {
      handover ??= handOver();
    } else {
      admitted.set(post, ended);
      channel.onmessage = ({ data }) => sessions.receive(client, data);
      sessions.attach(client, post);
      if (handover) {
        post({ type: 'takeover', isServed: true });
      }
    }
    await ended;
    admitted.delete(post);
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
      if (data === 'pong') {
        return;
      }
      toPage(data);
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
