import { check, isObject } from './checks.ts';
import { platform } from './client/platforms.ts';
import { Logger } from './logger.ts';

export interface TransportConfigLan {
  isEnabled: boolean;
  isMdnsEnabled: boolean;
  isMulticastEnabled: boolean;
}

export interface TransportConfigPeerToPeer {
  bluetoothLE: { isEnabled: boolean };
  awdl: { isEnabled: boolean };
  wifiAware: { isEnabled: boolean };
  lan: TransportConfigLan;
}

export interface TransportConfigConnect {
  tcpServers: string[];
  /** Further servers or peers, at which the device logs in as in development. The configured server needs no entry. */
  websocketURLs: string[];
  /** The longest delay between two dials, in milliseconds. */
  retryInterval: number;
}

export interface TransportConfigListenTCP {
  isEnabled: boolean;
  interfaceIP: string;
  port: number;
}

/** Only for ported apps: no engine listens for HTTP. */
export interface TransportConfigListenHTTP extends TransportConfigListenTCP {
  websocketSync: boolean;
  staticContentPath?: string;
  tlsKeyPath?: string;
  tlsCertificatePath?: string;
}

export interface TransportConfigListen {
  tcp: TransportConfigListenTCP;
  http: TransportConfigListenHTTP;
}

export interface TransportConfigGlobal {
  syncGroup: number;
  /** Unless it is 0, logins and WebSockets have it as the URL parameter `routing_hint`, for a load balancer. */
  routingHint: number;
}

const DEFAULT_RETRY_INTERVAL_MS = 5000;

const INVALID = 'validation/invalid-transport-config';

/** How a database reaches other peers. The Wasm only dials WebSockets; any other enabled transport reports a condition there. */
export class TransportConfig {
  readonly peerToPeer: TransportConfigPeerToPeer = {
    bluetoothLE: { isEnabled: false },
    awdl: { isEnabled: false },
    wifiAware: { isEnabled: false },
    lan: { isEnabled: false, isMdnsEnabled: true, isMulticastEnabled: true },
  };
  readonly connect: TransportConfigConnect = {
    tcpServers: [],
    websocketURLs: [],
    retryInterval: DEFAULT_RETRY_INTERVAL_MS,
  };
  readonly listen: TransportConfigListen = {
    tcp: { isEnabled: false, interfaceIP: '[::]', port: 4040 },
    http: { isEnabled: false, interfaceIP: '[::]', port: 80, websocketSync: true },
  };
  readonly global: TransportConfigGlobal = { syncGroup: 0, routingHint: 0 };

  static areListenTCPsEqual(left: TransportConfigListenTCP, right: TransportConfigListenTCP): boolean {
    return haveEqualFields(left, right);
  }

  static areListenHTTPsEqual(left: TransportConfigListenHTTP, right: TransportConfigListenHTTP): boolean {
    return haveEqualFields(left, right);
  }

  setAllPeerToPeerEnabled(isEnabled: boolean): void {
    for (const transport of Object.values(this.peerToPeer)) {
      transport.isEnabled = isEnabled;
    }
  }

  /** Switches the LAN and Bluetooth on the native library, and in React Native also Wi-Fi Aware. The Wasm has no such transport. */
  setAvailablePeerToPeerEnabled(isEnabled: boolean): void {
    if (platform.host === 'native') {
      this.peerToPeer.lan.isEnabled = isEnabled;
      this.peerToPeer.bluetoothLE.isEnabled = isEnabled;
    }
    if (platform.name === 'react-native') {
      this.peerToPeer.wifiAware.isEnabled = isEnabled;
    }
  }

  get isFrozen(): boolean {
    return Object.isFrozen(this);
  }

  freeze(): this {
    freezeDeeply(this);
    return this;
  }

  /** Returns a deep copy that is not frozen. */
  copy(): TransportConfig {
    return Object.assign(new TransportConfig(), JSON.parse(JSON.stringify(this)));
  }
}

function haveEqualFields<T extends object>(left: T, right: T): boolean {
  return (Object.keys({ ...left, ...right }) as (keyof T)[]).every((name) => left[name] === right[name]);
}

function freezeDeeply(value: unknown): void {
  if (typeof value === 'object' && value !== null) {
    Object.values(Object.freeze(value)).forEach(freezeDeeply);
  }
}

/** @internal */
export function checkTransportConfig(config: TransportConfig): void {
  check(config instanceof TransportConfig, 'The transport configuration', config, 'a TransportConfig', INVALID);
  checkSetting('transportConfig', config, new TransportConfig());
}

/** A setting must have the type of its default. */
function checkSetting(path: string, value: unknown, byDefault: unknown): void {
  if (byDefault === undefined) {
    Logger.warning(`The setting ${path} has no effect: the JavaScript SDK does not know it`);
  } else if (Array.isArray(byDefault)) {
    check(
      Array.isArray(value) && value.every((each) => typeof each === 'string'),
      path,
      value,
      'an array of strings',
      INVALID,
    );
  } else if (typeof byDefault === 'number') {
    check(typeof value === 'number' && value === value >>> 0, path, value, 'an integer from 0 to 4294967295', INVALID);
  } else if (isObject(byDefault)) {
    check(isObject(value), path, value, 'an object', INVALID);
    for (const name of Object.keys({ ...byDefault, ...(value as object) })) {
      checkSetting(`${path}.${name}`, Reflect.get(value as object, name), Reflect.get(byDefault, name));
    }
  } else if (value !== undefined) {
    check(typeof value === typeof byDefault, path, value, `a ${typeof byDefault}`, INVALID);
  }
}
