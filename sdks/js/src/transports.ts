import type { Connection, Watch } from './connection.ts';
import { callHandler, Logger } from './logger.ts';
import { Observer } from './observer.ts';
import { checkTransportConfig, DEFAULT_RETRY_INTERVAL_MS, TransportConfig } from './transport-config.ts';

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

/** The conditions of the enabled transports that this package lacks. */
function missingTransports({ peerToPeer, connect, listen }: TransportConfig): Conditions {
  const settings: [boolean, string, ConditionSource, TransportCondition][] = [
    [peerToPeer.bluetoothLE.isEnabled, 'peerToPeer.bluetoothLE', 'BLE', 'NoBLEHardware'],
    [peerToPeer.awdl.isEnabled, 'peerToPeer.awdl', 'AWDL', 'WiFiDisabled'],
    [peerToPeer.wifiAware.isEnabled, 'peerToPeer.wifiAware', 'WiFiAware', 'WiFiDisabled'],
    [peerToPeer.lan.isEnabled, 'peerToPeer.lan', 'MDNS', 'MDNSFailure'],
    [connect.tcpServers.length > 0, 'connect.tcpServers', 'TCP', 'CannotEstablishConnection'],
    [listen.http.isEnabled, 'listen.http', 'TCP', 'TCPListenFailure'],
    [listen.tcp.isEnabled, 'listen.tcp', 'TCP', 'TCPListenFailure'],
  ];
  return new Map(
    settings
      .filter(([isEnabled]) => isEnabled)
      .map(([, name, source, condition]) => [
        source,
        [condition, `The setting ${name} has no effect: the JavaScript SDK only dials WebSockets`],
      ]),
  );
}

/**
 * The transport configuration of one instance, and the conditions that follow from it.
 * @internal
 */
export class Transports {
  readonly #connection: Connection;
  readonly #observers = new Set<() => void>();
  #config = new TransportConfig().freeze();
  #watch: Watch | undefined;
  /** Why the engine cannot use a part of the configuration. */
  #configError: string | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  get config(): TransportConfig {
    return this.#config;
  }

  configure(config: TransportConfig): void {
    checkTransportConfig(config);
    const missing = missingTransports(config);
    const { websocketURLs: urls, retryInterval } = config.connect;
    // To the engine, 0 means its own backoff, which ends at the default interval.
    const retryIntervalMs = retryInterval === DEFAULT_RETRY_INTERVAL_MS ? 0 : Math.max(1, retryInterval);
    const former = this.#watch;
    this.#watch = this.#connection.watch<string>(
      'sync.configure',
      { urls, retryIntervalMs, ...config.global },
      (message) => this.#setConfigError(message),
      (error) => this.#setConfigError(error.message),
    );
    // Only now, so that a URL which stays keeps its connection.
    former?.cancel();
    const known = missingTransports(this.#config);
    for (const [source, [, reason]] of missing) {
      if (reason && reason !== known.get(source)?.[1]) {
        Logger.warning(reason);
      }
    }
    this.#config = config.copy().freeze();
    this.#setConfigError(undefined);
  }

  #setConfigError(message: string | undefined): void {
    this.#configError = message;
    for (const report of this.#observers) {
      queueMicrotask(report);
    }
  }

  /** `link` is whether a server is connected, or the reason why none is. */
  #conditions(link: boolean | string): Conditions {
    const conditions = missingTransports(this.#config);
    if (this.#configError) {
      conditions.set('WebSocket', ['GenericFailure', this.#configError]);
    } else if (link) {
      conditions.set('WebSocket', link === true ? ['OK'] : ['CannotEstablishConnection', link]);
    }
    return conditions;
  }

  observe(handler: TransportConditionHandler): Observer {
    let link: boolean | string = false;
    let reported: Conditions = new Map();
    const report = () => {
      const before = reported;
      reported = this.#conditions(link);
      for (const source of new Set([...before.keys(), ...reported.keys()])) {
        const [condition, reason] = reported.get(source) ?? ['Unknown'];
        if (this.#observers.has(report) && String(before.get(source)) !== String(reported.get(source))) {
          callHandler('A handler of transport conditions', () => handler(condition, source, reason));
        }
      }
    };
    const onLink = (next: boolean | string) => {
      link = next;
      report();
    };
    const watch = this.#connection.watch('sync.connection', {}, onLink, (error) => onLink(error.message));
    this.#observers.add(report);
    return new Observer(() => {
      this.#observers.delete(report);
      watch.cancel();
    });
  }
}
