import { names, type PageProbe, type Start, type ToPage, type ToWorker, VERSION } from '../protocol.ts';
import { locateAsset } from './assets.ts';
import { isIos, suspendWhileHidden } from './background.ts';
import { download, hasWasmFeatures, type Platform, WASM_REQUIREMENT, type WorkerHandle } from './platform.ts';
import { compileInSpare, startSpare, takeSpare } from './spare.ts';

/** The URLs from which a worker may start, best first. */
let scripts: string[] = [];

// Bundlers recognise `new URL(literal, import.meta.url)`, and copy the file.
const locateWasm = () => locateAsset('ibid.wasm', new URL('./ibid.wasm', import.meta.url));
const locateScript = () => locateAsset('ibid-worker.js', new URL('./ibid-worker.js', import.meta.url));

class BrowserWorker implements WorkerHandle {
  readonly #start: Start;
  readonly #receive: (message: ToPage) => void;
  readonly #terminated = new AbortController();
  readonly #pings: BroadcastChannel;
  #worker: Worker | undefined;

  constructor(start: Start, receive: (message: ToPage) => void) {
    this.#start = start;
    this.#receive = receive;
    this.#load(scripts);
    this.#pings = new BroadcastChannel(names.pageChannel(start.worker));
    this.#pings.onmessage = ({ data }: MessageEvent<PageProbe>) => {
      if (data.type === 'ping') {
        this.#onPing(data.silentSeconds);
      } else if (data.type === 'working') {
        this.#onLongTask(data.seconds, data.followers);
      }
    };
  }

  post(message: ToWorker): void {
    this.#worker?.postMessage(message);
  }

  async terminate(): Promise<void> {
    this.#terminated.abort();
    this.#pings.close();
    this.#worker?.terminate();
  }

  /**
   * A pong shows other tabs that the process runs. Only this page can end its worker, and so free the files for them.
   */
  #onPing(silentSeconds: number): void {
    if (silentSeconds < this.#start.maxSilenceSeconds) {
      this.#pings.postMessage({ type: 'pong' } satisfies PageProbe);
    } else {
      this.#depose(silentSeconds);
    }
  }

  /** Only a restart ends an endless statement whose tab has gone. */
  async #onLongTask(seconds: number, followers: string[]): Promise<void> {
    if (seconds >= this.#start.maxSilenceSeconds) {
      const { held = [] } = await navigator.locks.query();
      const runs = (worker: string) =>
        held.some(({ name, mode }) => name === names.workerLock(worker) && mode === 'exclusive');
      if (!followers.every(runs)) {
        this.#depose(this.#start.maxSilenceSeconds);
      }
    }
  }

  #depose(silentSeconds: number): void {
    if (!this.#terminated.signal.aborted) {
      const deposed: PageProbe = { type: 'deposed', silentSeconds };
      this.#pings.postMessage(deposed);
      this.#receive(deposed);
    }
  }

  #load([script, ...others]: string[]): void {
    if (!script) {
      const message = `The worker of the database did not start from ${scripts.join(' or ')}. The script must be of version ${VERSION}, and a Content-Security-Policy must allow it in worker-src`;
      this.#receive({ type: 'rejected', failure: { code: 'unsupported', message } });
      return;
    }
    const { signal } = this.#terminated;
    const worker = takeSpare() ?? new Worker(script, { name: 'ibid' });
    let hasStarted = false;
    const onMessage = ({ data }: MessageEvent<ToPage>) => {
      hasStarted = true;
      if (data.type === 'started' && data.isShared) {
        this.#reportExit();
      }
      this.#receive(data);
    };
    const onError = (event: ErrorEvent) => {
      event.preventDefault();
      if (hasStarted) {
        this.#reportCrash(event.message);
      } else {
        worker.terminate();
        this.#load(others);
      }
    };
    worker.addEventListener('message', onMessage, { signal });
    worker.addEventListener('error', onError, { signal });
    worker.postMessage(this.#start);
    this.#worker = worker;
  }

  /** A worker has no event for its end, but its lock becomes free. */
  #reportExit(): void {
    const options = { mode: 'shared', signal: this.#terminated.signal } as const;
    const name = names.workerLock(this.#start.worker);
    // Once the site's data was cleared, Chromium gives new workers other locks than this page sees.
    navigator.locks
      .request(name, { mode: 'shared', ifAvailable: true }, async (free) => {
        if (!free) {
          await navigator.locks.request(name, options, () => this.#reportCrash('its worker has ended'));
        }
      })
      .catch(() => {
        // The worker was terminated on purpose.
      });
  }

  #reportCrash(message: string): void {
    this.#receive({ type: 'crashed', worker: this.#start.worker, message });
  }
}

export const browser: Platform = {
  name: 'browser',
  host: 'wasm',

  obstacle() {
    if (!hasWasmFeatures()) {
      return `${WASM_REQUIREMENT}, which this browser lacks or has turned off. Use Chromium 137, Firefox 131, Safari or iOS 18.4, or newer`;
    }
    if (typeof Worker === 'undefined') {
      return '@ibid/sdk needs to start a worker, which it cannot do here. Open the database in a page or a dedicated worker';
    }
    return undefined;
  },

  resolve(directory) {
    const parts: string[] = [];
    for (const part of directory.split('/')) {
      if (part === '..') {
        parts.pop();
      } else if (part !== '' && part !== '.') {
        parts.push(part);
      }
    }
    return parts.join('/') || '/';
  },

  /** If the spare worker fails for any reason, the page downloads the bytes, and so reports a missing file. */
  async readWasm(given) {
    const location = given ?? (await locateWasm());
    startSpare(await locateScript());
    // A worker cannot be sent a request with its headers.
    const module = location instanceof Request ? undefined : await compileInSpare(new Request(location).url);
    return module ?? download(location);
  },

  /** A copy of the script serves when the package is on another origin, and when a worker restarts offline or after an update of the site. */
  async prepare() {
    const url = await locateScript();
    startSpare(url);
    const copy = URL.createObjectURL(new Blob([await download(url)], { type: 'text/javascript' }));
    scripts = url.origin === globalThis.origin ? [url.href, copy] : [copy];
  },

  startWorker: (start, receive) => new BrowserWorker(start, receive),

  observeLifecycle(client, signal) {
    const { suspend, resume } = client;
    globalThis.addEventListener('pagehide', suspend, { signal });
    globalThis.addEventListener('pageshow', resume, { signal });
    globalThis.document?.addEventListener('freeze', suspend, { signal });
    globalThis.document?.addEventListener('resume', resume, { signal });
    return globalThis.document && isIos() ? suspendWhileHidden(document, client, signal) : undefined;
  },

  observeDeletion({ directory, databaseID }, onDeletion, signal) {
    const notices = new BroadcastChannel(names.deletionChannel(directory));
    notices.onmessage = ({ data }) => data === databaseID && onDeletion();
    signal.addEventListener('abort', () => notices.close());
  },
};
