import { check, isFilledString, isObject } from './checks.ts';
import { platform } from './client/platforms.ts';
import type { DittoEncryptionKey } from './encryption-key.ts';

/** Syncs with a server, after a login. */
export interface DittoConfigConnectServer {
  mode: 'server';
  url: string;
  /** In Node, a PEM file with the only CAs to trust, such as the server's `ca.pem`. */
  serverCaFile?: string;
  /** In React Native, the text of such a file. */
  serverCaPem?: string;
}

/** Has no server. */
export interface DittoConfigConnectSmallPeersOnly {
  mode: 'smallPeersOnly';
  /** The shared key of a mesh, for Node with `@ibid/native`. On the Wasm it has no effect, and `sync.start` warns of that. */
  privateKey?: string | null;
}

export type DittoConfigConnect = DittoConfigConnectServer | DittoConfigConnectSmallPeersOnly;

/** Settings by the names that `ALTER SYSTEM` uses. */
export type SystemParameters = Record<string, unknown>;

export interface DittoConfigOptions {
  databaseID: string;
  connect: DittoConfigConnect;
  persistenceDirectory?: string;
  encryptionKey?: DittoEncryptionKey;
  systemParameters?: SystemParameters;
}

/** The configuration for `Ditto.open`. */
export class DittoConfig {
  static readonly DEFAULT_DATABASE_ID: string = '00000000-0000-0000-0000-000000000000';

  /** A new configuration of a database without a server. */
  static get default(): DittoConfig {
    return new DittoConfig(DittoConfig.DEFAULT_DATABASE_ID, { mode: 'smallPeersOnly' });
  }

  /** 1 to 64 letters, digits, `_` and `-`. Only peers with the same id sync. */
  databaseID: string;
  connect: DittoConfigConnect;
  /** A path in Node, and a name in the origin's storage in a browser. The default is `ditto-` and the database id. */
  persistenceDirectory?: string;
  /** Encrypts a new database at rest. Each later opening needs the same key. */
  encryptionKey?: DittoEncryptionKey;
  /** They apply from the start, and again when another tab takes over. */
  systemParameters?: SystemParameters;

  constructor(options: DittoConfigOptions);
  constructor(databaseID: string, connect: DittoConfigConnect, persistenceDirectory?: string);
  constructor(first: string | DittoConfigOptions, connect?: DittoConfigConnect, persistenceDirectory?: string) {
    const options = isObject(first)
      ? first
      : ({ databaseID: first, connect, persistenceDirectory } as DittoConfigOptions);
    this.databaseID = options.databaseID;
    this.connect = options.connect;
    this.persistenceDirectory = options.persistenceDirectory;
    this.encryptionKey = options.encryptionKey;
    this.systemParameters = options.systemParameters;
  }

  get isFrozen(): boolean {
    return Object.isFrozen(this);
  }

  freeze(): this {
    Object.freeze(this.connect);
    Object.freeze(this.systemParameters);
    return Object.freeze(this);
  }

  /** Returns a copy that is not frozen. */
  copy(): DittoConfig {
    const systemParameters = this.systemParameters && { ...this.systemParameters };
    return new DittoConfig({ ...this, connect: { ...this.connect }, systemParameters });
  }
}

/**
 * Checks the types, and returns a frozen copy. The engine checks the values.
 * @internal
 */
export function checkedCopy(config: DittoConfig): DittoConfig {
  check(isObject(config), 'The configuration', config, 'a DittoConfig');
  const { databaseID, connect, persistenceDirectory: directory, systemParameters: parameters } = config;
  check(isFilledString(databaseID), 'config.databaseID', databaseID, 'the id of a database');
  check(isObject(connect), 'config.connect', connect, "an object such as { mode: 'server', url }");
  if (connect.mode === 'server') {
    check(isFilledString(connect.url), 'config.connect.url', connect.url, "a string with the server's URL");
    const { serverCaFile: file, serverCaPem: pem } = connect;
    check(file == null || isFilledString(file), 'config.connect.serverCaFile', file, 'a path');
    const isUsable = platform.name === 'react-native' && file == null && isFilledString(pem);
    check(pem == null || isUsable, 'config.connect.serverCaPem', pem, "React Native's text in place of serverCaFile");
  } else {
    const { mode, privateKey } = connect;
    check(mode === 'smallPeersOnly', 'config.connect.mode', mode, "'server' or 'smallPeersOnly'");
    check(
      privateKey == null || isFilledString(privateKey),
      'config.connect.privateKey',
      privateKey,
      'a key in a string',
    );
  }
  check(directory == null || isFilledString(directory), 'config.persistenceDirectory', directory, 'a path');
  check(parameters == null || isObject(parameters), 'config.systemParameters', parameters, 'an object');
  return new DittoConfig(config).copy().freeze();
}
