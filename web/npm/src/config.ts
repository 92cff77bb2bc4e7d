import type { DittoEncryptionKey } from './encryption-key.ts';
import { DittoError } from './errors.ts';

/** Syncs with a server, after a login. */
export interface DittoConfigConnectServer {
  mode: 'server';
  url: string;
  /** In Node, a PEM file with the only CAs to trust, such as the server's `ca.pem`. */
  serverCaFile?: string;
}

/** Has no server. */
export interface DittoConfigConnectSmallPeersOnly {
  mode: 'smallPeersOnly';
  privateKey?: string;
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

/** What `Ditto.open` needs. */
export class DittoConfig {
  static readonly DEFAULT_DATABASE_ID: string = '00000000-0000-0000-0000-000000000000';

  /** A new configuration of a database without a server. */
  static get default(): DittoConfig {
    return new DittoConfig(DittoConfig.DEFAULT_DATABASE_ID, { mode: 'smallPeersOnly' });
  }

  /** 1 to 64 letters, digits, `_` and `-`. */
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

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Checks the types, and returns a frozen copy. The engine checks the values.
 * @internal
 */
export function checkedCopy(config: DittoConfig): DittoConfig {
  function expect(isValid: boolean, name: string, value: unknown, expected: string): void {
    if (!isValid) {
      const actual = typeof value === 'string' || value === null ? JSON.stringify(value) : typeof value;
      throw new DittoError('validation/invalid', `${name} must be ${expected}, but is ${actual}`);
    }
  }
  const isText = (value: unknown) => typeof value === 'string' && value.trim() !== '';

  expect(isObject(config), 'The configuration', config, 'a DittoConfig');
  const { databaseID, connect, persistenceDirectory: directory, systemParameters: parameters } = config;
  expect(isText(databaseID), 'config.databaseID', databaseID, 'the id of a database');
  expect(isObject(connect), 'config.connect', connect, "an object such as { mode: 'server', url }");
  if (connect.mode === 'server') {
    expect(isText(connect.url), 'config.connect.url', connect.url, "a string with the server's URL");
    const { serverCaFile: file } = connect;
    expect(file == null || isText(file), 'config.connect.serverCaFile', file, 'a path');
  } else {
    const { mode, privateKey } = connect;
    expect(mode === 'smallPeersOnly', 'config.connect.mode', mode, "'server' or 'smallPeersOnly'");
    expect(privateKey == null || isText(privateKey), 'config.connect.privateKey', privateKey, 'a key in a string');
  }
  expect(directory == null || isText(directory), 'config.persistenceDirectory', directory, 'a path');
  expect(parameters == null || isObject(parameters), 'config.systemParameters', parameters, 'an object');
  return new DittoConfig(config).copy().freeze();
}
