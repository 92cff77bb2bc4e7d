import type { Ditto, DittoError } from '../index.ts';
import { isSameData } from '../plain-data.ts';
import { LiveSource, observeRows, register, type SourceRequest, type Stop } from './source.ts';
import type { RefusedWork, SyncFinding, SyncStatus } from './types.ts';

interface Readings {
  findings: SyncFinding[];
  subscriptions: { was_complete: boolean }[];
  undelivered: { total: number }[];
  refused: RefusedWork[];
}

const QUERIES: Record<keyof Readings, string> = {
  findings: "SELECT * FROM system:sync_diagnosis WHERE cause != 'connecting'",
  subscriptions: 'SELECT was_complete FROM system:sync_subscriptions',
  undelivered: 'SELECT COUNT(*) AS total FROM system:undelivered',
  refused: "SELECT * FROM system:undelivered WHERE reason NOT IN ('waiting', 'otherUser')",
};

const LOADING: SyncStatus = Object.freeze({
  connection: 'connecting',
  isComplete: false,
  undelivered: 0,
  refused: [],
  findings: [],
  userID: null,
  isLoading: true,
});

/** All components share the observers of a database's status. */
const sources = new WeakMap<Ditto, StatusSource>();

export function statusRequest(ditto: Ditto | null): SourceRequest<LiveSource<SyncStatus>> {
  const create = () => {
    const source = (ditto && sources.get(ditto)) ?? new StatusSource(ditto, LOADING);
    if (ditto) {
      sources.set(ditto, source);
    }
    return source;
  };
  return { ditto, key: '', create };
}

class StatusSource extends LiveSource<SyncStatus> {
  protected override observe(ditto: Ditto): Stop {
    const readings: Partial<Readings> = {};
    const errors = new Map<string, DittoError>();
    const update = () => {
      const isKnown = Object.keys(QUERIES).every((name) => name in readings);
      const known = isKnown ? statusOf(ditto, readings as Readings) : this.getState();
      const [error] = errors.values();
      const status = { ...known, userID: ditto.auth.status.userID, isLoading: known.isLoading && !error, error };
      if (!isSameData(status, this.getState())) {
        this.publish(status);
      }
    };
    const failureOf = (name: string) => (error: DittoError) => {
      errors.set(name, error);
      update();
    };
    const stops = Object.entries(QUERIES).map(([name, query]) => {
      const onRows = (rows: unknown[]) => {
        Object.assign(readings, { [name]: rows });
        errors.delete(name);
        update();
      };
      return observeRows(ditto, query, undefined, onRows, failureOf(name));
    });
    const stopPresence = register(failureOf('presence'), () => {
      const observer = ditto.presence.observe(update);
      return { cancel: () => observer.stop() };
    });
    const logins = ditto.auth.observeStatus(update);
    return () => {
      logins.stop();
      for (const stop of [...stops, stopPresence]) {
        stop();
      }
    };
  }

  /** A component that mounts much later must not see "all delivered" from this run. */
  protected override onStop(): void {
    this.publish(LOADING);
  }
}

function statusOf(ditto: Ditto, { findings, subscriptions, undelivered, refused }: Readings) {
  return {
    connection: connectionOf(ditto, findings),
    isComplete: subscriptions.length > 0 && subscriptions.every((row) => row.was_complete),
    undelivered: undelivered[0]?.total ?? 0,
    refused,
    findings,
    isLoading: false,
  };
}

/** A device without a link is connecting until the engine has found an obstacle. */
function connectionOf({ presence, config }: Ditto, findings: SyncFinding[]): SyncStatus['connection'] {
  const { isConnectedToDittoServer, connections } = presence.graph.localPeer;
  if (isConnectedToDittoServer || (config.connect.mode !== 'server' && connections.length > 0)) {
    return 'online';
  }
  if (findings.some(({ cause }) => cause === 'login_rejected' || cause === 'login_revoked')) {
    return 'loginRejected';
  }
  return findings.length > 0 ? 'offline' : 'connecting';
}
