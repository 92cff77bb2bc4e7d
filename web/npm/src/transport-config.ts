import { DittoError } from './errors.ts';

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

/** @internal */
export const DEFAULT_RETRY_INTERVAL_MS = 5000;

/** How a database reaches other peers. This package only dials WebSockets; any other enabled transport reports a condition. */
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

  /** Changes nothing, because no such transport is available here. */
  setAvailablePeerToPeerEnabled(_isEnabled: boolean): void {}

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
  function expect(isValid: boolean, name: string, expected: string): void {
    if (!isValid) {
      throw new DittoError('validation/invalid-transport-config', `${name} must be ${expected}`);
    }
  }
  expect(config instanceof TransportConfig, 'The transport configuration', 'a TransportConfig');
  for (const name of ['tcpServers', 'websocketURLs'] as const) {
    const list = config.connect[name];
    expect(
      Array.isArray(list) && list.every((each) => typeof each === 'string'),
      `connect.${name}`,
      'an array of strings',
    );
  }
  const numbers = {
    'connect.retryInterval': config.connect.retryInterval,
    'global.syncGroup': config.global.syncGroup,
    'global.routingHint': config.global.routingHint,
  };
  for (const [name, value] of Object.entries(numbers)) {
    expect(Number.isInteger(value) && value >= 0 && value < 2 ** 32, name, 'an integer from 0 to 4294967295');
  }
}
