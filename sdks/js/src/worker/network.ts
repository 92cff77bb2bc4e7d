/** The part `network` of the engine's host: `fetch` and WebSocket with callbacks. See `io.ibid.web.sync.Network`. */
import { Socket } from './socket.ts';

/** The kind is a constant of `ConnectionFailure.Kind`. One cause always has the same text, so that it is logged once. */
export type Cause = [
  kind:
    | 'UNKNOWN_HOST'
    | 'REFUSED'
    | 'NO_RESPONSE'
    | 'NOT_A_PEER'
    | 'UNTRUSTED_SERVER'
    | 'DENIED'
    | 'CLOSED'
    | 'ABANDONED'
    | 'OTHER',
  text: string,
];

/** Finds out why a fetch has failed. */
export type Diagnose = (url: string, thrown: unknown, signal: AbortSignal) => Cause | Promise<Cause>;

export type OnBytes = (bytes: Uint8Array) => void;
export type OnFailure = (...cause: Cause) => void;

/** A token must not follow a redirect, and the server reads no cookies. */
const REQUEST: RequestInit = { redirect: 'manual', credentials: 'omit', cache: 'no-store' };
/** The dialer reports this kind only when it repeats. Once, it may be a server that has come back just before the probe. */
const NO_UPGRADE: Cause = [
  'ABANDONED',
  'the server responds to HTTP, but the WebSocket failed. A proxy must pass on upgrades. For a page of another origin, ' +
    'the server must be of version 0.3 or later, and a Content-Security-Policy must list the ws or wss URL in connect-src',
];

const PROBE_BYTES_MAX = 1_000;

/** Returns nothing for the response of a working server. It quotes no body, whose text may change with each response. */
function judgeProbe(url: string, status: number, body: string): Cause | undefined {
  const text = `${url} responded with HTTP status ${status}`;
  if (body.includes('transport/tls-required')) {
    return ['NOT_A_PEER', 'this port requires TLS; use https:// or wss://'];
  }
  if (status === 404 || (status === 200 && !body.includes('"challenge"'))) {
    return ['NOT_A_PEER', `${text}, and not as a server of this database; check the port and path of the URL`];
  }
  return status === 200 ? undefined : ['OTHER', text];
}

export class Network {
  readonly #diagnose: Diagnose;
  /** The probe URLs of servers that are down. They get no WebSocket until they respond, since Firefox delays dials by up to a minute after failed ones. */
  readonly #down = new Set<string>();

  constructor(diagnose: Diagnose) {
    this.#diagnose = diagnose;
  }

  request(
    url: string,
    json: string | null,
    onBytes: OnBytes,
    onComplete: (status: number) => void,
    onFailure: OnFailure,
  ) {
    const abort = new AbortController();
    this.#exchange(url, json, onBytes, abort.signal).then((outcome) => {
      if (abort.signal.aborted) {
        return;
      }
      if (typeof outcome === 'number') {
        onComplete(outcome);
      } else {
        onFailure(...outcome);
      }
    });
    return { close: () => abort.abort() };
  }

  /** Returns the status once the body has arrived. */
  async #exchange(url: string, json: string | null, onBytes: OnBytes, signal: AbortSignal): Promise<number | Cause> {
    const post = json === null ? {} : { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: json };
    try {
      const response = await fetch(url, { ...REQUEST, ...post, signal });
      if (response.type === 'opaqueredirect' || (response.status >= 300 && response.status < 400)) {
        return ['OTHER', `${url} responded with a redirect; redirects are not followed, so configure the final URL`];
      }
      const reader = response.body?.getReader();
      for (let piece = await reader?.read(); piece?.value && !signal.aborted; piece = await reader?.read()) {
        onBytes(piece.value);
      }
      return response.status;
    } catch (thrown) {
      return this.#diagnose(url, thrown, signal);
    }
  }

  connect(url: string, probeUrl: string, onOpen: () => void, onMessage: OnBytes, onClose: OnFailure) {
    const socket = new Socket(onMessage, onClose);
    this.#dial(socket, url, probeUrl, onOpen).then((cause) => cause && socket.fail(...cause));
    return socket;
  }

  /** Returns why the dial has failed, if it has. */
  async #dial(socket: Socket, url: string, probeUrl: string, onOpen: () => void): Promise<Cause | undefined> {
    const outage = this.#down.has(probeUrl) ? await this.#probe(probeUrl, socket.closed) : undefined;
    if (outage || socket.closed.aborted) {
      return outage;
    }
    try {
      return (await socket.open(url, onOpen))
        ? undefined
        : ((await this.#probe(probeUrl, socket.closed)) ?? NO_UPGRADE);
    } catch (thrown) {
      return ['OTHER', `the platform forbids the WebSocket: ${thrown}`];
    }
  }

  /** Returns why the server is down, if it is. */
  async #probe(url: string, signal: AbortSignal): Promise<Cause | undefined> {
    let body = '';
    const keepStart = (bytes: Uint8Array) => {
      body += new TextDecoder().decode(bytes.subarray(0, PROBE_BYTES_MAX - body.length));
    };
    const outcome = await this.#exchange(url, null, keepStart, signal);
    // Under a rate limit, probes would use up the requests that the dials need.
    if (typeof outcome === 'number' && outcome < 500) {
      this.#down.delete(url);
    } else {
      this.#down.add(url);
    }
    return typeof outcome === 'number' ? judgeProbe(url, outcome, body) : outcome;
  }
}
