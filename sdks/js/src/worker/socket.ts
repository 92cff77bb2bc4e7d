import type { Cause, OnBytes, OnFailure } from './network.ts';

const CLOSED_ABNORMALLY = 1006;

/** A WebSocket as the engine sees it. No callback follows `close`. */
export class Socket {
  readonly #abort = new AbortController();
  readonly closed = this.#abort.signal;
  readonly #onMessage: OnBytes;
  readonly #onFailure: OnFailure;
  #socket: WebSocket | undefined;

  constructor(onMessage: OnBytes, onFailure: OnFailure) {
    this.#onMessage = onMessage;
    this.#onFailure = onFailure;
  }

  /** Resolves with whether the upgrade has succeeded. `onOpen` runs before the first message, which a promise cannot ensure. */
  open(url: string, onOpen: () => void): Promise<boolean> {
    const socket = new WebSocket(url);
    socket.binaryType = 'arraybuffer';
    this.#socket = socket;
    return new Promise((resolve) => {
      // Chromium has no close event for a dial that a Content-Security-Policy forbids.
      socket.onerror = socket.onclose = () => resolve(false);
      socket.onopen = () => {
        this.#listenTo(socket);
        resolve(true);
        onOpen();
      };
    });
  }

  #listenTo(socket: WebSocket): void {
    socket.onmessage = ({ data }) =>
      typeof data === 'string'
        ? this.fail('NOT_A_PEER', 'the remote side sent a text message')
        : this.#onMessage(new Uint8Array(data));
    socket.onerror = () => this.fail('CLOSED', 'the connection broke');
    socket.onclose = ({ code, reason }) => {
      const text = code === CLOSED_ABNORMALLY ? 'the connection broke' : 'closed by the remote peer';
      this.fail('CLOSED', reason ? `${text}: ${reason}` : text);
    };
  }

  fail(...cause: Cause): void {
    if (!this.closed.aborted) {
      this.#onFailure(...cause);
    }
  }

  send(message: Uint8Array<ArrayBuffer>): void {
    if (this.#socket?.readyState === WebSocket.OPEN) {
      this.#socket.send(message);
    }
  }

  bufferedBytes(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  close(): void {
    this.#abort.abort();
    const socket = this.#socket;
    if (socket) {
      socket.onopen = socket.onmessage = socket.onerror = socket.onclose = null;
      socket.close();
    }
  }
}
