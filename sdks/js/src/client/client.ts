import { encode } from '../cbor.ts';
import type { Connection, Host, Watch } from '../connection.ts';
import { asDittoError, DittoError, engineError } from '../errors.ts';
import { Logger, logFailure } from '../logger.ts';
import { randomId, type Start, TAKEOVER_LIMIT_MS, type ToPage, VERSION } from '../protocol.ts';
import type { OpenOptions } from '../worker/wasm.ts';
import { type CallKind, PendingCalls } from './calls.ts';
import type { Platform, WorkerHandle } from './platform.ts';
import { TakeoverHandlers } from './takeover.ts';

const MIN_BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 10_000;
const BACKOFF_RESET_MS = 60_000;
/** A silent leader may only be slow, so each successor gets more time. */
const FIRST_MAX_SILENCE_SECONDS = 10;
const SILENCE_GROWTH = 3;
const UNKNOWN_OUTCOME = 'A write that was in flight is applied once or not at all';

/** Identifies this page. It is chosen late, since a server's runtime may forbid randomness while a module loads. */
let page: string | undefined;

type Phase =
  /** Waits for the engine to load, for the previous worker to end, or for the backoff. */
  | { name: 'starting' }
  | { name: 'running'; id: string; worker: WorkerHandle }
  | { name: 'suspended' }
  | { name: 'closing'; id: string; worker: WorkerHandle }
  | { name: 'ended' };

/** The connection of one `Ditto`. It supervises a worker: it replaces one that crashed, and has none while the page is frozen. */
export class Client implements Connection {
  readonly takeoverHandlers = new TakeoverHandlers();
  readonly #id = randomId();
  readonly #openedAtMs = Date.now();
  readonly #beforeCall: (() => void) | undefined;
  readonly #platform: Platform;
  readonly #directory: string;
  readonly #options: Uint8Array;
  readonly #wasm: Promise<Start['wasm']>;
  readonly #calls = new PendingCalls(() => this.#onCallsChanged());
  readonly #lifecycle = new AbortController();
  readonly #running = new AbortController();
  readonly #revoked = Promise.withResolvers<DittoError>();
  readonly #opened = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<void>();
  #phase: Phase = { name: 'starting' };
  #hasOpened = false;
  #hadStorage = false;
  #isTakenOver = false;
  #isReady = false;
  #isClosed = false;
  /** The error with which requests fail at once during an outage. */
  #outage: DittoError | undefined;
  #backoff = { delayMs: 0, at: 0 };
  #maxSilenceSeconds = FIRST_MAX_SILENCE_SECONDS;

  constructor(platform: Platform, options: OpenOptions, wasm: Promise<Start['wasm']>) {
    this.#platform = platform;
    this.#directory = options.directory;
    this.#options = encode(options);
    // A deletion that this page began earlier has ended by then, and does not concern this instance.
    this.#wasm = wasm.then((loaded) => {
      if (this.#phase.name !== 'ended') {
        platform.observeDeletion?.(options, () => this.#onDeletion(), this.#running.signal);
      }
      return loaded;
    });
    this.#beforeCall = platform.observeLifecycle?.(
      {
        activity: () => (this.#isReady ? (this.#calls.hasRequests ? 'busy' : 'idle') : 'opening'),
        suspend: () => this.#suspend(),
        resume: () => this.#resume(),
      },
      this.#lifecycle.signal,
    );
    this.#startAfter();
  }

  get host(): Host {
    return this.#platform.host;
  }

  /** Resolves if a tab deletes the database or takes it over. The instance must then close. */
  get revoked(): Promise<DittoError> {
    return this.#revoked.promise;
  }

  /** Waits until the database is open, and then for the events that fill the instance's getters. */
  async ready(...firstEvents: Promise<unknown>[]): Promise<void> {
    const revocation = this.revoked.then((error) => Promise.reject(error));
    await Promise.race([Promise.all([this.#opened.promise, ...firstEvents]), revocation]);
    this.#isReady = true;
    this.#onCallsChanged();
  }

  request<T>(method: string, args: object = {}, onPart?: (part: never) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#requireOpen();
      this.#beforeCall?.();
      if (this.#outage) {
        throw this.#outage;
      }
      this.#calls.add('request', method, args, resolve, reject, onPart);
    });
  }

  watch<T>(method: string, args: object, onEvent: (event: T) => void, onError: (error: DittoError) => void): Watch {
    return this.#start('watch', method, args, onEvent, onError);
  }

  set(method: string, args: object, onReply: () => void, onError: (error: DittoError) => void): Watch {
    return this.#start('setter', method, args, onReply, onError);
  }

  end(method: string, args: object = {}): void {
    if (!this.#isClosed && this.#phase.name !== 'ended') {
      const setter = this.set(method, args, () => setter.cancel(), logFailure(`The call ${method}`));
    }
  }

  #start(
    kind: CallKind,
    method: string,
    args: object,
    onValue: (value: never) => void,
    onError: (error: DittoError) => void,
  ): Watch {
    this.#requireOpen();
    this.#beforeCall?.();
    const id = this.#calls.add(kind, method, args, onValue, onError);
    return { id, cancel: () => this.#calls.cancel(id) };
  }

  close(): Promise<void> {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#calls.cancelWatches();
      if (this.#calls.hasRequests) {
        this.#beforeCall?.();
      }
      this.#onCallsChanged();
    }
    return this.#ended.promise;
  }

  #requireOpen(): void {
    if (this.#isClosed) {
      throw new DittoError('store/closed', `The database in ${this.#directory} is closed`);
    }
    if (this.#phase.name === 'ended') {
      throw this.#outage;
    }
  }

  #onCallsChanged(): void {
    const phase = this.#phase;
    const mayClose = this.#isClosed && !this.#calls.hasRequests;
    if (phase.name === 'running') {
      phase.worker.keepAlive?.(this.#calls.areAwaited || this.#isClosed || !this.#isReady);
      if (mayClose) {
        this.#phase = { ...phase, name: 'closing' };
        // The commands that are still being batched go first.
        queueMicrotask(() => phase.worker.post({ type: 'close' }));
      }
    } else if (mayClose && phase.name !== 'closing') {
      this.#end();
    }
  }

  async #startAfter(condition?: Promise<unknown>): Promise<void> {
    const starting: Phase = { name: 'starting' };
    this.#phase = starting;
    try {
      const [wasm] = await Promise.all([this.#wasm, condition]);
      if (this.#phase !== starting) {
        return;
      }
      const id = randomId();
      page ??= randomId();
      const start: Start = {
        task: 'open',
        version: VERSION,
        client: this.#id,
        worker: id,
        options: this.#options,
        wasm,
        maxSilenceSeconds: this.#maxSilenceSeconds,
        opening: { page, atMs: this.#openedAtMs, isPending: !this.#hasOpened },
        hadStorage: this.#hadStorage,
      };
      const worker = this.#platform.startWorker(start, (message) => {
        if ('id' in this.#phase && this.#phase.id === id) {
          this.#receive(message, id, worker);
        }
      });
      this.#phase = { name: 'running', id, worker };
    } catch (thrown) {
      this.#onRejected(asDittoError(thrown, 'unsupported'));
    }
  }

  #receive(message: ToPage, id: string, worker: WorkerHandle): void {
    switch (message.type) {
      case 'started':
        this.#hadStorage = message.isShared;
        if (!message.isShared) {
          // This worker blocks no other tab, and has the only copy of the data. So it may freeze with its page.
          this.#lifecycle.abort();
        }
        break;
      case 'attached':
        this.#hasOpened = true;
        this.#outage = undefined;
        this.#calls.attach(message.session, (commands) => worker.post(commands));
        this.#opened.resolve();
        break;
      case 'answers':
        for (const answer of message.answers) {
          this.#calls.receive(answer);
        }
        break;
      case 'rejected':
        this.#onRejected(engineError(message.failure.code, message.failure.message));
        break;
      case 'takeover':
        this.#onTakeover(message.isServed);
        break;
      case 'crashed':
        this.#onCrash(message.message, message.worker === id);
        break;
      case 'deposed':
        this.#maxSilenceSeconds = SILENCE_GROWTH * message.silentSeconds;
        this.#restartAfterFailure(
          `The engine of ${this.#directory} was restarted, because it had answered no tab for ${message.silentSeconds} s`,
        );
        break;
      case 'leader':
        this.#onLeaderState(message.state);
        break;
      case 'closed':
        this.#end(message.failure && engineError(message.failure.code, message.failure.message));
        break;
    }
  }

  /** A first attempt to open is final. An instance that has been open keeps trying, since the cause may pass. */
  #onRejected(error: DittoError): void {
    this.#beginOutage(error);
    this.#restart();
  }

  #onDeletion(): void {
    const error = new DittoError('store/closed', `The database in ${this.#directory} was closed by Ditto.deleteStore`);
    Logger.warning(error.message);
    this.#revoke(error);
  }

  /** The instance works while its handlers run, and then closes in order. A write that is in flight therefore has a known outcome. */
  async #onTakeover(isServed: boolean): Promise<void> {
    const remedy = this.#platform.name === 'browser' ? 'Reload this tab' : 'Use the newer instance';
    const message = `The database in ${this.#directory} was taken over by a newer release of the app. ${remedy}`;
    const revoke = () => this.#revoke(new DittoError('store/closed', `${message}. ${UNKNOWN_OUTCOME}`));
    if (!isServed) {
      revoke();
    }
    if (!this.#isTakenOver) {
      this.#isTakenOver = true;
      Logger.warning(message);
      setTimeout(revoke, TAKEOVER_LIMIT_MS).unref?.();
      await this.takeoverHandlers.run();
      const error = new DittoError('store/closed', message);
      this.#calls.failAwaitedWatches(error);
      this.#revoked.resolve(error);
    }
  }

  #revoke(error: DittoError): void {
    this.#outage = error;
    this.#end();
    this.#calls.failAwaitedWatches(error);
    this.#calls.failRequests(error);
    this.#revoked.resolve(error);
  }

  #onCrash(cause: string, isOwnWorker: boolean): void {
    const message = `The engine of ${this.#directory} has crashed: ${cause}`;
    if (isOwnWorker && !this.#hasOpened) {
      this.#beginOutage(new DittoError('internal', message));
    } else {
      this.#restartAfterFailure(message);
    }
  }

  #restartAfterFailure(message: string): void {
    Logger.error(message);
    this.#calls.countCrash(new DittoError('internal', `${message}. ${UNKNOWN_OUTCOME}`));
    // A follower restarts too: if the site's data was cleared, its worker shares no locks with the new ones.
    this.#restart();
  }

  #onLeaderState(state: 'responsive' | 'busy' | 'stopped'): void {
    const leader = `The tab that runs the database in ${this.#directory}`;
    if (state === 'stopped') {
      const message = `${leader} has stopped, and still holds its files. Show or close that tab. ${UNKNOWN_OUTCOME}`;
      this.#beginOutage(new DittoError('store/persistence-directory-locked', message));
    } else if (this.#outage) {
      // A new session ends the transactions whose rollback has failed.
      this.#restart();
    } else if (state === 'busy') {
      Logger.warning(
        `${leader} is busy with a long statement, or its worker is paused in a debugger. Calls wait for it`,
      );
    }
  }

  #beginOutage(error: DittoError): void {
    if (this.#hasOpened && error.message !== this.#outage?.message) {
      Logger.error(error.message);
    }
    this.#outage = error;
    if (!this.#hasOpened) {
      this.#opened.reject(error);
      this.#end();
      this.#calls.failAwaitedWatches(error);
    }
    this.#calls.failRequests(error);
  }

  #restart(): void {
    if (this.#phase.name === 'closing' || this.#phase.name === 'ended') {
      this.#end();
      return;
    }
    const at = performance.now();
    const previousMs = at - this.#backoff.at < BACKOFF_RESET_MS ? this.#backoff.delayMs : 0;
    const delayMs = Math.min(MAX_BACKOFF_MS, Math.max(MIN_BACKOFF_MS, 2 * previousMs));
    this.#backoff = { delayMs, at };
    this.#startAfter(this.#terminate().then(() => new Promise((resolve) => setTimeout(resolve, delayMs))));
  }

  /** A worker freezes with its page, and would keep its locks and files from the other tabs. */
  #suspend(): void {
    if (this.#phase.name === 'closing') {
      this.#end();
    } else {
      this.#terminate();
      this.#phase = { name: 'suspended' };
    }
  }

  #resume(): void {
    if (this.#phase.name === 'suspended') {
      this.#startAfter();
    }
  }

  #end(error?: DittoError): void {
    if (this.#phase.name !== 'ended') {
      this.#lifecycle.abort();
      this.#running.abort();
      this.#terminate().then(() => (error ? this.#ended.reject(error) : this.#ended.resolve()));
      this.#phase = { name: 'ended' };
    }
  }

  async #terminate(): Promise<void> {
    if ('worker' in this.#phase) {
      await this.#phase.worker.terminate();
    }
  }
}
