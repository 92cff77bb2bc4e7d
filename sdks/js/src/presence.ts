import { check, requireFunction, requireOptionalFunction } from './checks.ts';
import type { Connection as EngineConnection, Watch } from './connection.ts';
import { type ConnectionRequestHandler, watchConnectionRequests } from './connection-request.ts';
import {
  checkMetadata,
  DeviceSetting,
  describeMachine,
  type Metadata,
  metadataError,
  metadataToJSON,
} from './device.ts';
import type { Ditto } from './ditto.ts';
import { DittoError } from './errors.ts';
import { callHandler, logFailure } from './logger.ts';
import { Observer } from './observer.ts';

export type PeerOS = 'Generic' | 'iOS' | 'tvOS' | 'Android' | 'Linux' | 'Windows' | 'macOS';
export type ConnectionType = 'P2PWiFi' | 'WebSocket' | 'AccessPoint' | 'Bluetooth';

/** A link between the peers with these keys. */
export type Connection = { id: string; peer1: string; peer2: string; connectionType: ConnectionType };

export type Peer = {
  /** Names the device for as long as its database exists. Empty until `Ditto.openSync` has opened the database. */
  peerKey: string;
  deviceName: string;
  os?: PeerOS;
  dittoSdkVersion?: string;
  isCompatible?: boolean;
  isConnectedToDittoServer: boolean;
  /** The metadata that the peer's app has set. */
  peerMetadata: Metadata;
  /** The metadata that the identity provider has put into the peer's login. */
  identityServiceMetadata: Metadata;
  connections: Connection[];
};

/** `remotePeers` lists neither a server nor its other devices. A server shows as `isConnectedToDittoServer`. */
export type PresenceGraph = { localPeer: Peer; remotePeers: Peer[] };

const MAX_METADATA_BYTES = 4096;

/** Metadata is JSON, whose integers are numbers however large they are. */
const AS_JSON = { isJson: true };

/** Shows which peers are connected, and describes this device to others. All tabs of a database are one peer. */
export class Presence {
  readonly ditto: Ditto;
  readonly #connection: EngineConnection;
  readonly #name: DeviceSetting;
  readonly #metadata: DeviceSetting;
  readonly #observers = new Set<() => void>();
  #graphJSON: string | undefined;
  /** The name that was set, until the graph has it. */
  #pendingName: { name: string } | undefined;
  #approval: { handler: ConnectionRequestHandler; watch: Watch } | undefined;

  /** @internal */
  constructor(ditto: Ditto, connection: EngineConnection) {
    this.ditto = ditto;
    this.#connection = connection;
    this.#name = new DeviceSetting(connection, 'device.set');
    this.#metadata = new DeviceSetting(connection, 'presence.set');
    connection.watch<string>(
      'presence.observe',
      AS_JSON,
      (json) => this.#onGraph(json),
      logFailure('Observing presence'),
    );
  }

  get graph(): PresenceGraph {
    if (this.#graphJSON) {
      return JSON.parse(this.#graphJSON);
    }
    const localPeer = {
      peerKey: '',
      deviceName: describeMachine().name,
      isConnectedToDittoServer: false,
      peerMetadata: {},
      identityServiceMetadata: {},
      connections: [],
    };
    return { localPeer, remotePeers: [] };
  }

  /** Calls the handler with the graph soon, and after each change. */
  observe(handler: (graph: PresenceGraph) => unknown): Observer {
    requireFunction(handler, 'The argument of presence.observe');
    if (this.ditto.isClosed) {
      throw new DittoError('store/closed');
    }
    let reported: string | undefined;
    const report = () => {
      if (this.#observers.has(report) && reported !== this.#graphJSON) {
        reported = this.#graphJSON;
        callHandler('A presence observer', () => handler(this.graph));
      }
    };
    this.#observers.add(report);
    queueMicrotask(report);
    return new Observer(() => this.#observers.delete(report));
  }

  get peerMetadata(): Metadata {
    return this.graph.localPeer.peerMetadata;
  }

  get peerMetadataJSONString(): string {
    return JSON.stringify(this.peerMetadata);
  }

  /** Shares at most 4,096 bytes of JSON with the server. It is not stored here, so set it after each start. */
  async setPeerMetadata(metadata: Metadata): Promise<void> {
    await this.setPeerMetadataJSONString(metadataToJSON('peer metadata', metadata));
  }

  async setPeerMetadataJSONString(json: string): Promise<void> {
    checkMetadata('peer metadata', json, MAX_METADATA_BYTES);
    let rejection: DittoError | undefined;
    const withdraw = this.#metadata.set({ metadataJson: json }, (error) => {
      rejection = metadataError(error);
    });
    await this.refresh().catch((thrown) => {
      withdraw();
      throw thrown;
    });
    if (rejection) {
      throw rejection;
    }
  }

  /** Approves each new connection, the server's too. An error, or no result within 10 s, denies it. `null`, the default, allows all. */
  get connectionRequestHandler(): ConnectionRequestHandler | null {
    return this.#approval?.handler ?? null;
  }

  set connectionRequestHandler(handler: ConnectionRequestHandler | null) {
    requireOptionalFunction(handler, 'The connection request handler');
    const former = this.#approval;
    this.#approval = handler ? { handler, watch: watchConnectionRequests(this.#connection, handler) } : undefined;
    // Only now, so that no connection passes between two handlers.
    former?.watch.cancel();
  }

  /** @internal */
  get deviceName(): string {
    return this.#pendingName?.name ?? this.graph.localPeer.deviceName;
  }

  /** @internal */
  set deviceName(name: string) {
    check(typeof name === 'string', 'The device name', name, 'a string', 'validation/type-mismatch');
    this.#name.set({ name, isImmediate: true });
    const pending = { name };
    this.#pendingName = pending;
    this.refresh().then(() => {
      if (this.#pendingName === pending) {
        this.#pendingName = undefined;
      }
    }, logFailure('Setting the device name'));
  }

  /** @internal Resolves once the graph shows the earlier calls. */
  async refresh(): Promise<void> {
    // The watch gets a pending change before this reply.
    await this.#connection.request('presence.graph', AS_JSON);
  }

  #onGraph(json: string): void {
    this.#graphJSON = json;
    for (const report of [...this.#observers]) {
      report();
    }
  }
}
