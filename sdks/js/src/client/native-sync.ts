import { decode, encode } from '../cbor.ts';
import { logFailure } from '../logger.ts';
import type { Answer, Command, ToPage } from '../protocol.ts';
import { failureOf } from '../worker/leader.ts';
import type { NativeStream } from './native-stream.ts';

/** An instance with its queue. */
export interface Caller {
  readonly stream: NativeStream;
  readonly receive: (message: ToPage) => void;
}

type Addresses = { tcpServers: string[]; websocketUrls: string[] };
type Config = { connect: Addresses };

function answer(caller: Caller, id: number, kind: Answer['kind'], value: unknown): void {
  caller.receive({ type: 'answers', answers: [{ id, kind, body: encode(value) }] });
}

/**
 * Gives the instances of one database the rules of tabs, because the native library has only one switch for sync and one configuration. Sync is active
 * while any instance has started it, and a logout stops it for all. Their addresses add up, and the last configuration decides all else.
 *
 * The queues of two instances have no common order. So a request that another instance has outdated on its way is followed by the present state.
 */
export class NativeSync {
  /** The time of each instance's start of sync. */
  readonly #starts = new Map<Caller, number>();
  /** The id of each instance's watch `page.logouts`. */
  readonly #logoutWatches = new Map<Caller, number>();
  readonly #addresses = new Map<Caller, Addresses | undefined>();
  #lastConfig: Config | undefined;
  /** The instance that has changed the addresses or the configuration last. */
  #lastConfigurer: Caller | undefined;

  /** Returns false if the command goes to the library as it is. */
  intercept(caller: Caller, command: Command): boolean {
    if (command.type !== 'call') {
      return false;
    }
    switch (command.method) {
      case 'page.logouts':
        this.#logoutWatches.set(caller, command.id);
        return true;
      case 'sync.start':
        this.#starts.set(caller, decode<{ sinceMs: number }>(command.args).sinceMs);
        return false;
      case 'sync.stop':
        this.#starts.delete(caller);
        this.#stopIfLast(caller).then(
          () => answer(caller, command.id, 'reply', null),
          (thrown) => answer(caller, command.id, 'error', failureOf(thrown)),
        );
        return true;
      case 'auth.logout':
        this.#reportLogout();
        return false;
      case 'transports.set':
        this.#configure(caller, command.id, decode(command.args));
        return true;
      default:
        return false;
    }
  }

  /** Withdraws the start and the addresses of an instance, while others remain. */
  async leave(caller: Caller): Promise<void> {
    const requests = [];
    this.#logoutWatches.delete(caller);
    if (this.#starts.delete(caller)) {
      requests.push(this.#stopIfLast(caller));
    }
    if (this.#addresses.delete(caller) && this.#lastConfig) {
      requests.push(this.#apply(caller, this.#lastConfig));
    }
    await Promise.all(requests);
  }

  async #stopIfLast(caller: Caller): Promise<void> {
    if (this.#starts.size === 0) {
      await caller.stream.request('sync.stop');
      const other = [...this.#starts.keys()].find((each) => each !== caller);
      other?.stream.request('sync.start', { hasHandler: true }).catch(logFailure('Starting sync'));
    }
  }

  async #apply(caller: Caller, config: Config): Promise<null> {
    this.#lastConfigurer = caller;
    await caller.stream.request('transports.set', this.#withAllAddresses(config));
    const last = this.#lastConfigurer;
    if (last && last !== caller && this.#lastConfig) {
      // An instance that has left cannot carry the request.
      const carrier = this.#addresses.has(last) ? last : caller;
      this.#apply(carrier, this.#lastConfig).catch(logFailure('Applying the transport configuration'));
    }
    return null;
  }

  #reportLogout(): void {
    const starts = new Map(this.#starts);
    this.#starts.clear();
    for (const [caller, id] of this.#logoutWatches) {
      answer(caller, id, 'event', { logoutMs: Date.now(), stoppedSinceMs: starts.get(caller) ?? null });
    }
  }

  async #configure(caller: Caller, id: number, config: Config): Promise<void> {
    const before = { addresses: this.#addresses.get(caller), config: this.#lastConfig };
    this.#addresses.set(caller, config.connect);
    this.#lastConfig = config;
    try {
      answer(caller, id, 'reply', await this.#apply(caller, config));
    } catch (thrown) {
      if (this.#addresses.get(caller) === config.connect) {
        this.#addresses.set(caller, before.addresses);
      }
      if (this.#lastConfig === config) {
        this.#lastConfig = before.config;
      }
      answer(caller, id, 'error', failureOf(thrown));
    }
  }

  #withAllAddresses(config: Config): Config {
    const all = (kind: keyof Addresses) => [...this.#addresses.values()].flatMap((each) => each?.[kind] ?? []);
    const addresses = { tcpServers: all('tcpServers'), websocketUrls: all('websocketUrls') };
    return { ...config, connect: { ...config.connect, ...addresses } };
  }
}
