import type { Connection } from './connection.ts';
import { DittoError } from './errors.ts';

/**
 * Calls that wait for the network. Unlike requests, they do not delay the closing of their instance.
 * @internal
 */
export class Waits {
  readonly #connection: Connection;
  readonly #rejects = new Set<(error: unknown) => void>();

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Resolves with the first event of a watch that is not `false`, or with the reply to a request. */
  async first<T>(method: string, args: object, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const onAbort = () => reject(signal?.reason);
    const watch = this.#connection.watch<T | false>(method, args, (event) => event === false || resolve(event), reject);
    this.#rejects.add(reject);
    signal?.addEventListener('abort', onAbort);
    return promise.finally(() => {
      watch.cancel();
      this.#rejects.delete(reject);
      signal?.removeEventListener('abort', onAbort);
    });
  }

  close(): void {
    for (const reject of this.#rejects) {
      reject(new DittoError('store/closed', 'The database was closed while the call waited for the server'));
    }
  }
}
