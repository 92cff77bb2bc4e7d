/** Temporary databases for Vitest. They are deleted when their test ends. */
import { onTestFinished } from 'vitest';
import type { SystemParameters } from './config.ts';
import { Ditto, DittoConfig, DittoError } from './index.ts';
import { ChildServer } from './vitest/child-server.ts';
import { Pipe, type PipeEnd } from './vitest/pipe.ts';
import { type FleetUser, SyncedFleet } from './vitest/synced-fleet.ts';
import { SyncedPair } from './vitest/synced-pair.ts';

export type { FleetUser, SyncedFleet, SyncedPair };

const DATABASE_ID = 'test';

export interface TemporaryDatabaseOptions {
  /** The text of a schema, as from `import schema from './schema.dql?raw'`. */
  schema?: string;
  systemParameters?: SystemParameters;
  /** The argument of the test's function. A concurrent test must pass it, because Vitest cannot tell which test is calling. */
  context?: { onTestFinished(cleanup: () => Promise<void>): void };
}

export interface SyncedPairOptions extends TemporaryDatabaseOptions {
  /** The queries to which each database subscribes. Leave them out if the code under test registers its own. */
  subscriptions?: readonly string[];
}

export interface SyncedFleetOptions extends SyncedPairOptions {
  /** The permissions of all users, as an object or as JSON. Without them, each user has every right. */
  permissions?: string | object;
}

/** Opens an empty database. Call it in a test or in `beforeEach`. */
export async function temporaryDatabase(options: TemporaryDatabaseOptions = {}): Promise<Ditto> {
  return (await open(options)).ditto;
}

/** Opens two empty databases that sync with each other. Call it in a test or in `beforeEach`. */
export async function syncedPair(options: SyncedPairOptions = {}): Promise<SyncedPair> {
  const ends = await Promise.all([open(options), open(options)]);
  for (const { ditto } of ends) {
    await subscribe(ditto, options);
    ditto.sync.start();
  }
  const pair = new SyncedPair(ends[0].ditto, ends[1].ditto, new Pipe(...ends));
  await pair.reconnect();
  return pair;
}

/** Starts a server for logged-in devices. It needs `ibid` on the PATH. Call it in a test or in `beforeEach`. */
export async function syncedFleet(options: SyncedFleetOptions = {}): Promise<SyncedFleet> {
  requireNode();
  const cleanups: (() => Promise<void>)[] = [];
  (options.context?.onTestFinished ?? onTestFinished)(async () => {
    for (const cleanup of cleanups.toReversed()) {
      await cleanup();
    }
  });
  const context = { onTestFinished: (cleanup: () => Promise<void>) => void cleanups.push(cleanup) };
  const server = new ChildServer(DATABASE_ID, options.schema, options.permissions);
  cleanups.push(() => server.close());
  await server.port;
  const openDevice = async (url: string) => {
    const { ditto } = await open({ ...options, context }, url);
    await subscribe(ditto, options);
    return ditto;
  };
  return new SyncedFleet(server, openDevice, context.onTestFinished);
}

async function subscribe(ditto: Ditto, { subscriptions = [] }: SyncedPairOptions): Promise<void> {
  for (const query of subscriptions) {
    // Unlike registerSubscription, this statement fails if the query is invalid.
    await ditto.store.execute(
      "INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': :query}) ON ID CONFLICT DO NOTHING",
      { query },
    );
  }
}

function requireNode(): void {
  if (!globalThis.process?.getBuiltinModule) {
    throw new DittoError('unsupported', '@ibid/sdk/vitest needs Node. Use the environment node, jsdom or happy-dom');
  }
}

/** Registers the cleanup first, so that a call outside a test leaves nothing behind. */
async function open(options: TemporaryDatabaseOptions, url?: string): Promise<PipeEnd> {
  const { schema, systemParameters, context } = options;
  requireNode();
  const { join } = process.getBuiltinModule('node:path');
  const persistenceDirectory = join(process.getBuiltinModule('node:os').tmpdir(), `ibid-test-${crypto.randomUUID()}`);
  const connect = url === undefined ? ({ mode: 'smallPeersOnly' } as const) : ({ mode: 'server', url } as const);
  let opening: Promise<PipeEnd> | undefined;
  (context?.onTestFinished ?? onTestFinished)(async () => {
    // The test has received the error of an opening that has failed.
    const opened = await opening?.catch(() => undefined);
    await opened?.ditto.close();
    process.getBuiltinModule('node:fs').rmSync(persistenceDirectory, { recursive: true, force: true });
  });
  opening = Ditto.openForTest(
    new DittoConfig({ databaseID: DATABASE_ID, connect, persistenceDirectory, systemParameters }),
  );
  const opened = await opening;
  if (schema !== undefined) {
    await opened.ditto.store.execute('ALTER SYSTEM SET schema = :schema', { schema });
  }
  return opened;
}
