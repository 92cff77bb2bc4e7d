/** The part `network` of the engine's host: `fetch` and WebSocket with callbacks. See `io.ibid.web.sync.Network`. */

/** The kind is a constant of `ConnectionFailure.Kind`. One cause always has the same text, so that it is logged once. */
export type Cause = [
  kind: 'UNKNOWN_HOST' | 'REFUSED' | 'NO_RESPONSE' | 'NOT_A_PEER' | 'UNTRUSTED_SERVER' | 'DENIED' | 'CLOSED' | 'OTHER',
  text: string,
];

/** Finds out why a fetch has failed. */
export type Diagnose = (url: string, thrown: unknown, signal: AbortSignal) => Cause | Promise<Cause>;

type OnBytes = (bytes: Uint8Array) => void;
type OnFailure = (...cause: Cause) => void;

/** A token must not follow a redirect, and the server reads no cookies. */
const REQUEST: RequestInit = { redirect: 'manual', credentials: 'omit', cache: 'no-store' };
const CLOSED_ABNORMALLY = 1006;

export class Network {
  readonly #diagnose: Diagnose;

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
    const abort = new AbortController();
    const { signal } = abort;
    let socket: WebSocket | undefined;
    let phase: 'dialling' | 'probing' | 'open' = 'dialling';
    const end = (cause: Cause) => signal.aborted || onClose(...cause);
    const onBroken = (code: number, reason: string) => {
      if (phase === 'open') {
        const text = code === CLOSED_ABNORMALLY ? 'the connection broke' : 'closed by the remote peer';
        end(['CLOSED', reason ? `${text}: ${reason}` : text]);
      } else if (phase === 'dialling') {
        phase = 'probing';
        this.#whyNoSocket(probeUrl, signal).then(end);
      }
    };
    try {
      socket = new WebSocket(url);
      socket.binaryType = 'arraybuffer';
      socket.onopen = () => {
        phase = 'open';
        onOpen();
      };
      socket.onmessage = ({ data }) =>
        typeof data === 'string'
          ? end(['NOT_A_PEER', 'the remote side sent a text message'])
          : signal.aborted || onMessage(new Uint8Array(data));
      // Node 22 has no close event for a failed dial.
      socket.addEventListener('error', () => onBroken(CLOSED_ABNORMALLY, ''), { signal });
      socket.addEventListener('close', ({ code, reason }) => onBroken(code, reason), { signal });
    } catch (thrown) {
      queueMicrotask(() => end(['OTHER', `the platform forbids the WebSocket: ${thrown}`]));
    }
    return {
      send: (message: Uint8Array<ArrayBuffer>) => socket?.readyState === WebSocket.OPEN && socket.send(message),
      bufferedBytes: () => socket?.bufferedAmount ?? 0,
      close() {
        abort.abort();
        socket?.close();
      },
    };
  }

  async #whyNoSocket(probeUrl: string, signal: AbortSignal): Promise<Cause> {
    const outcome = await this.#exchange(probeUrl, null, () => {}, signal);
    if (typeof outcome !== 'number') {
      return outcome;
    }
    return [
      'OTHER',
      outcome === 200
        ? 'the server responds to HTTP, but the WebSocket failed. A proxy must pass on upgrades. For a page of another origin, the server must be of version 0.3 or later, and a Content-Security-Policy must list the ws or wss URL in connect-src'
        : `the WebSocket failed, and ${probeUrl} responded with HTTP status ${outcome}`,
    ];
  }
}
