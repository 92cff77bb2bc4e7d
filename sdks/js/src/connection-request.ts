import { check } from './checks.ts';
import type { Connection, Watch } from './connection.ts';
import type { Metadata } from './device.ts';
import { callHandler, logFailure } from './logger.ts';
import type { ConnectionType } from './presence.ts';

type RequestEvent = { id: number; peerKey: string; connectionType: ConnectionType; metadata: string };

/** A connection to a server or a peer that waits for approval. */
export class ConnectionRequest {
  readonly peerKey: string;
  readonly connectionType: ConnectionType;
  readonly peerMetadata: Metadata;
  readonly peerMetadataJSONString: string;
  /** Empty, because the listener of a WebSocket shows no login. */
  readonly identityServiceMetadata: Metadata = {};
  readonly identityServiceMetadataJSONString: string = '{}';

  /** @internal */
  constructor({ peerKey, connectionType, metadata }: RequestEvent) {
    this.peerKey = peerKey;
    this.connectionType = connectionType;
    this.peerMetadata = JSON.parse(metadata);
    this.peerMetadataJSONString = metadata;
  }
}

export type ConnectionRequestAuthorization = 'allow' | 'deny';
export type ConnectionRequestHandler = (
  request: ConnectionRequest,
) => Promise<ConnectionRequestAuthorization> | ConnectionRequestAuthorization;

/** @internal */
export function watchConnectionRequests(connection: Connection, handler: ConnectionRequestHandler): Watch {
  async function decide(event: RequestEvent): Promise<void> {
    let decision: unknown;
    try {
      decision = await handler(new ConnectionRequest(event));
      check(decision === 'allow' || decision === 'deny', 'Its result', decision, "'allow' or 'deny'");
    } finally {
      connection
        .request('presence.decide', { id: event.id, isAllowed: decision === 'allow' })
        .catch(logFailure('Deciding on a connection'));
    }
  }
  return connection.watch<RequestEvent>(
    'presence.connectionRequests',
    {},
    (event) => callHandler('The connection request handler', () => decide(event)),
    logFailure('Setting the connection request handler'),
  );
}
