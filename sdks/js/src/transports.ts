import type { Connection, Host, Watch } from './connection.ts';
import { DeviceSetting } from './device.ts';
import { callHandler, Logger, logFailure } from './logger.ts';
import { Observer } from './observer.ts';
import { checkTransportConfig, TransportConfig } from './transport-config.ts';

export type TransportCondition =
  | 'Unknown'
  | 'OK'
  | 'GenericFailure'
  | 'AppInBackground'
  | 'MDNSFailure'
  | 'TCPListenFailure'
  | 'NoBLECentralPermission'
  | 'NoBLEPeripheralPermission'
  | 'CannotEstablishConnection'
  | 'BLEDisabled'
  | 'NoBLEHardware'
  | 'WiFiDisabled'
  | 'TemporarilyUnavailable';

export type ConditionSource = 'BLE' | 'TCP' | 'AWDL' | 'MDNS' | 'WiFiAware' | 'WebSocket';

/** `reason` explains a failure. */
export type TransportConditionHandler = (
  condition: TransportCondition,
  source: ConditionSource,
  reason?: string,
) => void;

type Conditions = Map<ConditionSource, [condition: TransportCondition, reason?: string]>;

/** What the engine has reported to one observer. */
interface EngineState {
  /** Whether a configured address is connected, or the reason why none is. */
  link: boolean | string;
  /** Why a part of the configuration cannot be used. */
  problem: string | null;
  /** Only the native library has transports whose conditions do not follow from the two above. */
  readonly conditions: Map<ConditionSource, TransportCondition>;
}

/** The engine's names that this SDK spells differently. */
const SPELLINGS: Record<string, ConditionSource | TransportCondition> = {
  Bluetooth: 'BLE',
  Tcp: 'TCP',
  Mdns: 'MDNS',
  WifiAware: 'WiFiAware',
  Ok: 'OK',
  MdnsFailure: 'MDNSFailure',
  TcpListenFailure: 'TCPListenFailure',
  NoBleCentralPermission: 'NoBLECentralPermission',
  NoBlePeripheralPermission: 'NoBLEPeripheralPermission',
  BleDisabled: 'BLEDisabled',
  NoBleHardware: 'NoBLEHardware',
  WifiDisabled: 'WiFiDisabled',
};

const MAX_RETRY_INTERVAL_MS = 2 ** 31 - 1;

/** The conditions of the enabled transports that the host lacks. */
function missingTransports({ peerToPeer, connect, listen }: TransportConfig, host: Host): Conditions {
  const isWasm = host === 'wasm';
  const settings: [boolean, string, ConditionSource, TransportCondition][] = [
    [isWasm && peerToPeer.bluetoothLE.isEnabled, 'peerToPeer.bluetoothLE', 'BLE', 'NoBLEHardware'],
    [isWasm && peerToPeer.awdl.isEnabled, 'peerToPeer.awdl', 'AWDL', 'WiFiDisabled'],
    [isWasm && peerToPeer.wifiAware.isEnabled, 'peerToPeer.wifiAware', 'WiFiAware', 'WiFiDisabled'],
    [isWasm && peerToPeer.lan.isEnabled, 'peerToPeer.lan', 'MDNS', 'MDNSFailure'],
    [isWasm && connect.tcpServers.length > 0, 'connect.tcpServers', 'TCP', 'CannotEstablishConnection'],
    [listen.http.isEnabled, 'listen.http', 'TCP', 'TCPListenFailure'],
    [isWasm && listen.tcp.isEnabled, 'listen.tcp', 'TCP', 'TCPListenFailure'],
  ];
  const cause = isWasm ? 'the JavaScript SDK only dials WebSockets' : 'the native library has no web server';
  return new Map(
    settings
      .filter(([isEnabled]) => isEnabled)
      .map(([, name, source, condition]) => [source, [condition, `The setting ${name} has no effect: ${cause}`]]),
  );
}

/** The arguments of `transports.set`, without the transports that the host lacks. */
function engineConfig({ peerToPeer, connect, listen, global }: TransportConfig, host: Host): object {
  const dialling = {
    websocketUrls: connect.websocketURLs,
    retryIntervalMs: Math.min(connect.retryInterval, MAX_RETRY_INTERVAL_MS),
  };
  const groups = { syncGroup: global.syncGroup, routingHint: global.routingHint };
  if (host === 'wasm') {
    return { connect: dialling, global: groups };
  }
  const { bluetoothLE, lan, awdl, wifiAware } = peerToPeer;
  return {
    peerToPeer: {
      bluetoothLe: { enabled: bluetoothLE.isEnabled },
      lan: { enabled: lan.isEnabled, mdnsEnabled: lan.isMdnsEnabled, multicastEnabled: lan.isMulticastEnabled },
      awdl: { enabled: awdl.isEnabled },
      wifiAware: { enabled: wifiAware.isEnabled },
    },
    connect: { ...dialling, tcpServers: connect.tcpServers },
    listen: { tcp: { enabled: listen.tcp.isEnabled, interfaceIp: listen.tcp.interfaceIP, port: listen.tcp.port } },
    global: groups,
  };
}

/**
 * The transport configuration of one instance, and the conditions that follow from it.
 * @internal
 */
export class Transports {
  readonly #connection: Connection;
  readonly #setting: DeviceSetting;
  readonly #observers = new Set<() => void>();
  #config = new TransportConfig();
  /** Why the engine has rejected the configuration. */
  #rejection: string | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
    this.#setting = new DeviceSetting(connection, 'transports.set');
    this.#config.setAllPeerToPeerEnabled(connection.host === 'native');
    this.#config.freeze();
  }

  get config(): TransportConfig {
    return this.#config;
  }

  configure(config: TransportConfig): void {
    checkTransportConfig(config);
    const { host } = this.#connection;
    this.#setting.set(
      engineConfig(config, host),
      (error) => {
        Logger.error(`The transport configuration was rejected: ${error.message}`);
        this.#setRejection(error.message);
      },
      () => this.#setRejection(undefined),
    );
    const known = missingTransports(this.#config, host);
    for (const [source, [, reason]] of missingTransports(config, host)) {
      if (reason && reason !== known.get(source)?.[1]) {
        Logger.warning(reason);
      }
    }
    this.#config = config.copy().freeze();
    this.#setRejection(undefined);
  }

  #setRejection(message: string | undefined): void {
    this.#rejection = message;
    for (const report of this.#observers) {
      queueMicrotask(report);
    }
  }

  #conditions(engine: EngineState): Conditions {
    const { host } = this.#connection;
    const { link } = engine;
    const problem = this.#rejection ?? engine.problem ?? undefined;
    const conditions: Conditions = new Map();
    for (const [source, condition] of engine.conditions) {
      conditions.set(source, [condition, reasonOf(condition, link, problem)]);
    }
    if (host === 'wasm' && link) {
      conditions.set('WebSocket', link === true ? ['OK'] : ['CannotEstablishConnection', link]);
    }
    // A problem that no transport of the native library reports is an invalid URL of this instance.
    const isReported = [...engine.conditions.values()].some((each) => reasonOf(each, false, problem));
    if (problem && (this.#rejection || !isReported)) {
      conditions.set('WebSocket', ['GenericFailure', problem]);
    }
    return new Map([...conditions, ...missingTransports(this.#config, host)]);
  }

  observe(handler: TransportConditionHandler): Observer {
    const engine: EngineState = { link: false, problem: null, conditions: new Map() };
    let reported: Conditions = new Map();
    const report = () => {
      const before = reported;
      reported = this.#conditions(engine);
      for (const source of new Set([...before.keys(), ...reported.keys()])) {
        const [condition, reason] = reported.get(source) ?? ['Unknown'];
        if (this.#observers.has(report) && String(before.get(source)) !== String(reported.get(source))) {
          callHandler('A handler of transport conditions', () => handler(condition, source, reason));
        }
      }
    };
    const watches = this.#follow(engine, report);
    this.#observers.add(report);
    return new Observer(() => {
      this.#observers.delete(report);
      for (const watch of watches) {
        watch.cancel();
      }
    });
  }

  #follow(engine: EngineState, onChange: () => void): Watch[] {
    const follow = <T>(method: string, apply: (event: T) => unknown) => {
      const onEvent = (event: T) => {
        apply(event);
        onChange();
      };
      return this.#connection.watch(method, {}, onEvent, logFailure('Observing the transports'));
    };
    const watches = [
      follow<{ problem: string | null }>('sync.observe', ({ problem }) => Object.assign(engine, { problem })),
      follow<boolean | string>('sync.connection', (link) => Object.assign(engine, { link })),
    ];
    if (this.#connection.host === 'native') {
      const onCondition = (event: { source: string; condition: string }) => {
        const source = (SPELLINGS[event.source] ?? event.source) as ConditionSource;
        const condition = (SPELLINGS[event.condition] ?? event.condition) as TransportCondition;
        return condition === 'Unknown' ? engine.conditions.delete(source) : engine.conditions.set(source, condition);
      };
      watches.push(follow('transports.observe', onCondition));
    }
    return watches;
  }
}

function reasonOf(condition: TransportCondition, link: boolean | string, problem?: string): string | undefined {
  if (condition === 'CannotEstablishConnection') {
    return typeof link === 'string' ? link : undefined;
  }
  return condition === 'GenericFailure' || condition === 'TCPListenFailure' ? problem : undefined;
}
