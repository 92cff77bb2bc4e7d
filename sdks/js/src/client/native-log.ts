import { decode, encode } from '../cbor.ts';
import { Logger, type LogLevel, levelListeners, logFailure } from '../logger.ts';
import type { NativeHost } from './native-host.ts';
import { NativeStream } from './native-stream.ts';

/**
 * Passes the lines of the native library to the {@link Logger}. The library has one log for the process, so all instances share one stream. It opens
 * before their databases, and closes after the last of them.
 */
export class NativeLog {
  static #current: NativeLog | undefined;

  /** Resolves once the library's lines come here, and no longer go to standard error. */
  readonly ready: Promise<void>;
  readonly #stream: NativeStream;
  #users = 0;

  /** The caller must release the result. */
  static acquire(host: NativeHost): NativeLog {
    NativeLog.#current ??= new NativeLog(host);
    NativeLog.#current.#users++;
    return NativeLog.#current;
  }

  private constructor(host: NativeHost) {
    this.#stream = new NativeStream(host, {
      onAnswer({ body }) {
        const { level = 'Error', message } = decode<{ level?: LogLevel; message: string }>(body);
        Logger.log(level, message);
      },
      onLoss: (cause) => Logger.error(`Observing the engine's log failed: ${cause}`),
    });
    this.#stream.keepAlive(false);
    this.#stream.send([{ type: 'call', id: 1, method: 'log.observe', args: encode({}) }]);
    this.ready = this.#setLevel();
    levelListeners.add(this.#setLevel);
  }

  async release(): Promise<void> {
    if (--this.#users === 0) {
      NativeLog.#current = undefined;
      levelListeners.delete(this.#setLevel);
      this.#stream.keepAlive(true);
      // The reply comes after the lines that are still in the queue.
      await this.#setLevel();
      await this.#stream.close();
    }
  }

  /** The logger keeps the lines down to `Debug` for its export, whatever it shows. */
  readonly #setLevel = (): Promise<void> => {
    const minimumLevel = Logger.minimumLogLevel === 'Verbose' ? 'Verbose' : 'Debug';
    return this.#stream
      .request<void>('log.set', { minimumLevel, toStderr: false })
      .catch(logFailure("Setting the engine's log level"));
  };
}
