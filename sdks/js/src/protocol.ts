/**
 * The messages between a page and its worker. A page always talks to its own worker, which either leads and runs the
 * engine, or relays to the worker that does.
 */

/** The version of the package. The build defines it. */
declare const PACKAGE_VERSION: string;
export const VERSION: string = PACKAGE_VERSION;

/** The version of the engine's calls that this package speaks. */
export const CALLS_VERSION = 1;

/** A page acknowledges answers whenever it has received this many bytes. */
export const ACK_BYTES = 1 << 20;

/** After the notice of a takeover, an instance works until its handlers end, but at most this long. It then closes. */
export const TAKEOVER_HANDLERS_MS = 5_000;
/** This long after that notice, an instance loses the database even if calls or transactions are still in flight. */
export const TAKEOVER_LIMIT_MS = 8_000;

/** Small messages keep the tasks of the page short. */
const BATCH_BYTES = 32 << 10;
const ENVELOPE_BYTES = 128;

export interface Failure {
  code: string;
  message: string;
}

/** One call of `Ditto.open`. Of two instances that cannot share a database, the later one keeps it. */
export interface Opening {
  /** The same for all instances of a page. */
  page: string;
  atMs: number;
  /** True until the instance's first session. Such an opening is the later one, even if the clock was set back. */
  isPending: boolean;
}

/** Asks a worker that has no client yet to download and compile the Wasm. */
export interface Compile {
  task: 'compile';
  version: string;
  url: string;
}

/** The response to `Compile`, which has no module after a failure. */
export interface Compiled {
  module?: WebAssembly.Module;
}

/** The first message of a client to its worker. */
export interface Start {
  /** A migration converts a folder for the native library, in Node. */
  task: 'open' | 'delete' | 'migrate';
  version: string;
  client: string;
  /** A client starts a new worker, with a new id, after a crash or a freeze. */
  worker: string;
  /** `OpenOptions` as CBOR, or for a deletion its `DeletionOptions`. */
  options: Uint8Array;
  wasm: Uint8Array<ArrayBuffer> | WebAssembly.Module;
  /** The page ends a leading worker that shows another tab no progress for this long. */
  maxSilenceSeconds: number;
  /** A deletion has none. */
  opening?: Opening;
  /** Whether an earlier worker of the client has had OPFS. */
  hadStorage?: boolean;
}

export type Command =
  | { type: 'call'; id: number; method: string; args: Uint8Array }
  | { type: 'cancel'; id: number }
  | { type: 'ack'; bytes: number };

export interface Commands {
  type: 'commands';
  /** The leader ignores the commands of an earlier session, which could otherwise overtake those that are sent again. */
  session: string;
  commands: Command[];
}

export type ToWorker = Commands | { type: 'close' };

/** In Node one thread serves several instances. `worker` names the instance, by the id in its `Start`. */
export type ToThread = { worker: string } & (
  | Commands
  | ({ type: 'join' } & Pick<Start, 'client' | 'version' | 'options' | 'opening'>)
  | { type: 'leave' }
  | { type: 'close' }
);

export interface FromThread {
  worker: string;
  /** After `yielding`, the thread ends as soon as its older instances have closed, and this instance starts the next. */
  message: ToPage | { type: 'yielding' };
}

export interface Answer {
  id: number;
  kind: 'reply' | 'event' | 'error';
  body: Uint8Array;
}

export type ToPage =
  /** The worker runs. If it shares the database with other tabs, it holds the lock of its id. */
  | { type: 'started'; isShared: boolean }
  /** A session begins, in which the engine knows none of the client's calls. */
  | { type: 'attached'; session: string }
  | { type: 'answers'; answers: Answer[] }
  /** The database did not open, or its leader has another configuration. */
  | { type: 'rejected'; failure: Failure }
  /** A newer release takes the database over. Unless `isServed`, it has done so already, and the client gets no session. */
  | { type: 'takeover'; isServed: boolean }
  | { type: 'crashed'; worker: string; message: string }
  /** The leader's page is ending its worker for being silent. */
  | { type: 'deposed'; silentSeconds: number }
  /** A `busy` leader's page responds while its worker does not. In a `stopped` one neither does. */
  | { type: 'leader'; state: 'responsive' | 'busy' | 'stopped' }
  | { type: 'closed'; failure?: Failure };

/** Between followers and the leader's page, once its worker has missed a heartbeat. */
export type PageProbe =
  | { type: 'ping'; silentSeconds: number }
  | { type: 'pong' }
  /** From the leader's worker, during a long task. `followers` are the workers whose call it may be running. */
  | { type: 'working'; seconds: number; followers: string[] }
  | Extract<ToPage, { type: 'deposed' }>;

/** Names of Web Locks and broadcast channels. Every version must use the same, so that versions notice each other. */
export const names = {
  leaderLock: (directory: string) => `ibid/leader/${directory}`,
  /** The leader's worker id follows this prefix. */
  termLockPrefix: (directory: string) => `ibid/term/${encodeURIComponent(directory)}/`,
  workerLock: (worker: string) => `ibid/worker/${worker}`,
  joinChannel: (leader: string) => `ibid/join/${leader}`,
  relayChannel: (leader: string, follower: string) => `ibid/relay/${leader}/${follower}`,
  /** Carries the id of a database that is being deleted. */
  deletionChannel: (directory: string) => `ibid/deletion/${directory}`,
  pageChannel: (worker: string) => `ibid/page/${worker}`,
};

/** Returns the size with which an item counts in batches and acknowledgements. */
export function sizeOf(item: Answer | Command): number {
  return ENVELOPE_BYTES + ('body' in item ? item.body.length : 0) + ('args' in item ? item.args.length : 0);
}

export function hex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Unlike `crypto.randomUUID`, this exists in insecure contexts too. */
export function randomId(): string {
  return hex(crypto.getRandomValues(new Uint8Array(12)));
}

/** Returns a function that collects items, and passes them on together: in a microtask, or as soon as they fill a message. */
export function batching<T extends Answer | Command>(post: (items: T[]) => void): (item: T) => void {
  const items: T[] = [];
  let bytes = 0;
  function flush(): void {
    bytes = 0;
    if (items.length > 0) {
      post(items.splice(0));
    }
  }
  return (item) => {
    items.push(item);
    bytes += sizeOf(item);
    if (bytes >= BATCH_BYTES) {
      flush();
    } else if (items.length === 1) {
      queueMicrotask(flush);
    }
  };
}
