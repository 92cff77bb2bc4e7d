import { Authenticator } from './authenticator.ts';
import { isFilledString, requireFunction } from './checks.ts';
import { Client } from './client/client.ts';
import { deleteDatabase } from './client/deletion.ts';
import { platform, testPlatform } from './client/platforms.ts';
import type { TakeoverHandler } from './client/takeover.ts';
import { checkedCopy, DittoConfig } from './config.ts';
import type { Connection } from './connection.ts';
import { describeMachine } from './device.ts';
import { bytesIfIntact, keyBytes } from './encryption-key.ts';
import { forwardEngineLog } from './engine-log.ts';
import { DittoError, messageOf } from './errors.ts';
import { loadEngine, requireSupport } from './init.ts';
import { Logger, logFailure } from './logger.ts';
import { Logouts } from './logouts.ts';
import type { Observer } from './observer.ts';
import { Presence } from './presence.ts';
import { CALLS_VERSION, type Start, VERSION } from './protocol.ts';
import { SmallPeerInfo } from './small-peer-info.ts';
import { DittoStorage } from './storage.ts';
import { Store } from './store.ts';
import { Sync } from './sync.ts';
import type { TransportConfig } from './transport-config.ts';
import { type TransportConditionHandler, Transports } from './transports.ts';
import { Waits } from './waits.ts';
import type { DatabaseName, OpenOptions } from './worker/wasm.ts';

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** Keeps the constructor private in JavaScript too. */
const OPENING = Symbol();

/** The closings and deletions in flight, with their directories. A later opening or deletion waits for them. */
const endings = new Map<Promise<void>, string>();

/** An open database. All instances with the same directory share it: in a browser those of all tabs, and in Node those of one thread. */
export class Ditto {
  /** The package's version. */
  static readonly VERSION: string = VERSION;

  /** The directory against which a relative `persistenceDirectory` is resolved. In Node it is the working directory. */
  static get DEFAULT_ROOT_DIRECTORY(): string {
    return platform.resolve('.');
  }

  /** Whether the engine can run in this browser or Node. */
  static isEnvironmentSupported(): boolean {
    return platform.obstacle() === undefined;
  }

  /** Opens the database, and creates it if it does not exist. */
  static async open(config: DittoConfig = DittoConfig.default): Promise<Ditto> {
    const ditto = new Ditto(OPENING, config);
    await ditto.#ready();
    return ditto;
  }

  /** Returns at once, and opens the database in the background. Calls wait for that, and fail if it fails. */
  static openSync(config: DittoConfig = DittoConfig.default): Ditto {
    const ditto = new Ditto(OPENING, config);
    ditto.#ready().catch((thrown) => Logger.error(`Opening the database failed: ${messageOf(thrown)}`));
    return ditto;
  }

  /**
   * Opens a database for `@ibid/sdk/vitest`. It always runs on the Wasm, which has pipes and never searches the LAN.
   * @internal
   */
  static async openForTest(config: DittoConfig): Promise<{ ditto: Ditto; connection: Connection }> {
    const ditto = new Ditto(OPENING, config, testPlatform);
    ditto.sync.needsAddress = false;
    await ditto.#ready();
    return { ditto, connection: ditto.#connection };
  }

  /**
   * Deletes the database that {@link open} would open: its documents, attachments, logins and device key. It fails with `sync/undelivered` if it
   * finds work that the server lacks. It needs no encryption key and no free space. Does nothing if there is no such database.
   *
   * In a browser, it first closes the instances of all tabs. In Node it fails with `store/persistence-directory-locked` while the database is open.
   */
  static deleteStore(config: DittoConfig): Promise<void> {
    return Ditto.#delete(config, { discardsUndelivered: false });
  }

  /** Like {@link deleteStore}, but also deletes a database with undelivered work, which is then lost. */
  static discardStore(config: DittoConfig): Promise<void> {
    return Ditto.#delete(config, { discardsUndelivered: true });
  }

  static async #delete(config: DittoConfig, mode: { discardsUndelivered: boolean }): Promise<void> {
    requireSupport();
    const checked = checkedCopy(config);
    const encryptionKey = checked.encryptionKey && bytesIfIntact(checked.encryptionKey);
    const deletion = { ...nameOf(checked), ...mode, ...(encryptionKey && { encryptionKey }) };
    await noteEnding(
      deletion.directory,
      engineFor(deletion.directory).then((wasm) => deleteDatabase(platform, deletion, wasm)),
    );
  }

  /** A frozen copy of the configuration. */
  readonly config: Readonly<DittoConfig>;
  /** In a browser, the name of the database in the origin's storage. */
  readonly absolutePersistenceDirectory: string;
  readonly store: Store;
  readonly sync: Sync;
  readonly auth: Authenticator;
  readonly storage: DittoStorage;
  readonly presence: Presence;
  readonly smallPeerInfo: SmallPeerInfo;
  /** The native library has one log for the process, which no instance forwards. */
  readonly #stopEngineLog: (() => void) | undefined;
  readonly #connection: Client;
  readonly #waits: Waits;
  readonly #transports: Transports;
  #closing: Promise<void> | undefined;

  private constructor(caller: typeof OPENING, config: DittoConfig, enginePlatform = platform) {
    if (caller !== OPENING) {
      throw new DittoError(
        'unsupported',
        "new Ditto(identity) is the API of version 4. Use await Ditto.open(new DittoConfig(databaseID, { mode: 'server', url }))",
      );
    }
    requireSupport();
    this.config = checkedCopy(config);
    const options = openOptions(this.config);
    this.absolutePersistenceDirectory = options.directory;
    const connection = new Client(enginePlatform, options, engineFor(options.directory));
    this.#connection = connection;
    // The store makes the first call, which restores the system parameters at a new leader.
    this.store = new Store(this, connection);
    this.#waits = new Waits(connection);
    const hasServer = this.config.connect.mode === 'server';
    const logouts = new Logouts(connection, hasServer, (sinceMs) => this.sync.onStopped(sinceMs));
    this.sync = new Sync(this, connection, this.#waits, logouts);
    this.auth = new Authenticator(this, connection, this.#waits, logouts);
    this.#transports = new Transports(connection);
    this.storage = new DittoStorage(connection);
    this.#stopEngineLog = connection.host === 'wasm' ? forwardEngineLog(connection) : undefined;
    this.smallPeerInfo = new SmallPeerInfo(this, connection);
    this.presence = new Presence(this, connection);
    connection.revoked.then(() => this.close()).catch(logFailure('Closing a database that was deleted or taken over'));
  }

  /** Frozen. Change it with {@link updateTransportConfig}. */
  get transportConfig(): TransportConfig {
    return this.#transports.config;
  }

  /** Takes effect at once, also while sync is active. */
  setTransportConfig(config: TransportConfig): void {
    this.#transports.configure(config);
  }

  /** Lets `update` change a copy of the configuration, and sets that. */
  updateTransportConfig(update: (config: TransportConfig) => void): this {
    requireFunction(update, 'The argument of updateTransportConfig');
    const config = this.transportConfig.copy();
    update(config);
    // Frozen, so that a change after an `await` throws and is not lost.
    this.setTransportConfig(config.freeze());
    return this;
  }

  /** Reports the present conditions soon, and then each change. The source `WebSocket` is the connection to the server. */
  observeTransportConditions(handler: TransportConditionHandler): Observer {
    requireFunction(handler, 'The argument of observeTransportConditions');
    return this.#transports.observe(handler);
  }

  /**
   * Calls the handler when a newer release of the app opens this database: another version of the package, other system parameters
   * or another server. This instance closes once the handler has ended, or after 5 s. Until then it still works, unless its tab was frozen during
   * the takeover.
   */
  observeTakeover(handler: TakeoverHandler): Observer {
    requireFunction(handler, 'The argument of observeTakeover');
    return this.#connection.takeoverHandlers.add(handler);
  }

  /** The same as `sync.start()`. */
  startSync(): void {
    this.sync.start();
  }

  /** The same as `sync.stop()`. */
  stopSync(): void {
    this.sync.stop();
  }

  /** The same as `sync.isActive`. */
  get isSyncActive(): boolean {
    return this.sync.isActive;
  }

  /** Does nothing, because Ibid never syncs with Ditto 3. */
  async disableSyncWithV3(): Promise<void> {}

  /** Only logs that it has no effect. */
  async runGarbageCollection(): Promise<void> {
    Logger.info('runGarbageCollection has no effect: the database expires the sync state of absent peers by itself');
  }

  /** Accepts any token that is not blank. Ibid needs no licence. */
  setOfflineOnlyLicenseToken(token: string): void {
    if (!isFilledString(token)) {
      throw new DittoError('activation/license-token-verification-failed');
    }
  }

  /** Always true. */
  get isActivated(): boolean {
    return true;
  }

  /** The name in the server's console. By default it is that of the browser, or in Node of the host. Set it after each start. */
  get deviceName(): string {
    return this.presence.deviceName;
  }

  set deviceName(name: string) {
    this.presence.deviceName = name;
  }

  get isClosed(): boolean {
    return this.#closing !== undefined;
  }

  /** Waits for the calls in flight and the saves that drafts have requested, and ends this instance's observers and subscriptions. Other tabs continue. */
  close(): Promise<void> {
    this.#closing ??= noteEnding(this.absolutePersistenceDirectory, this.#close());
    return this.#closing;
  }

  #ready(): Promise<void> {
    return this.#connection.ready(this.auth.ready, this.presence.refresh());
  }

  async #close(): Promise<void> {
    this.sync.close();
    await this.store.close();
    this.#stopEngineLog?.();
    this.#waits.close();
    await this.#connection.close();
  }
}

function noteEnding(directory: string, work: Promise<void>): Promise<void> {
  const ending = work.finally(() => endings.delete(ending));
  endings.set(ending, directory);
  return ending;
}

/** Resolves when the engine is loaded, and the earlier closings and deletions in the directory have ended. */
async function engineFor(directory: string): Promise<Start['wasm']> {
  const earlier = [...endings.keys()].filter((ending) => endings.get(ending) === directory);
  const [wasm] = await Promise.all([loadEngine(), Promise.allSettled(earlier)]);
  return wasm;
}

function nameOf(config: DittoConfig): DatabaseName {
  const databaseID = UUID.test(config.databaseID) ? config.databaseID.toLowerCase() : config.databaseID;
  // The engine rejects an id with a slash, but only after the directory is created.
  const directory = platform.resolve(config.persistenceDirectory ?? `ditto-${encodeURIComponent(databaseID)}`);
  return { databaseID, directory };
}

function openOptions(config: DittoConfig): OpenOptions {
  return {
    ...nameOf(config),
    callsVersion: CALLS_VERSION,
    connect: config.connect,
    hasTabs: true,
    language: 'JavaScript',
    ...(config.encryptionKey != null && { encryptionKey: keyBytes(config.encryptionKey) }),
    systemParameters: config.systemParameters ?? {},
    platform: platform.name,
    machine: describeMachine(),
  };
}
