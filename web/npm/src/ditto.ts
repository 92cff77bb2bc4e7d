import type { DittoConfig } from './config.ts';
import type { Connection } from './connection.ts';

/** An open database. */
export class Ditto {
  readonly config: Readonly<DittoConfig>;
  readonly #connection: Connection;

  private constructor(config: Readonly<DittoConfig>, connection: Connection) {
    this.config = config;
    this.#connection = connection;
  }

  close(): Promise<void> {
    return this.#connection.close();
  }
}
