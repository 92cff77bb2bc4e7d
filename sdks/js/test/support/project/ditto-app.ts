// An app in the style of Ditto's documentation. It has no timer or socket of its own, so only the SDK keeps its process alive.
// biome-ignore lint/style/useImportType: such apps import classes as values
import { Authenticator, Ditto, DittoConfig, QueryResult, QueryResultItem, StoreObserver } from '@ibid/sdk';

interface Scopes {
  [collection: string]: 'AllPeers' | 'BigPeerOnly' | 'SmallPeersOnly' | 'LocalPeerOnly';
}

interface SyncInfo {
  is_ditto_server: boolean;
  documents: { sync_session_status: string; synced_up_to_local_commit_id: number };
}

export async function run(url: string, serverCaFile: string): Promise<object> {
  const ditto = await Ditto.open(new DittoConfig('demo', { mode: 'server', url, serverCaFile }));
  const logIn = () => ditto.auth.login('dev', Authenticator.DEVELOPMENT_PROVIDER);
  await ditto.auth.setExpirationHandler(logIn);
  const { error } = await logIn();

  const scopes: Scopes = { drafts: 'SmallPeersOnly' };
  await ditto.store.execute('ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :scopes', { scopes });
  ditto.startSync();

  await ditto.store.execute("INSERT INTO drafts DOCUMENTS ({'_id': 1})");
  await ditto.store.execute("INSERT INTO bikes DOCUMENTS ({'_id': 1})");
  const update: QueryResult = await ditto.store.execute('UPDATE bikes SET gears = 8 WHERE _id = 1');
  const commitID: number | undefined = update.commitID;

  const hasUpdate = (item: QueryResultItem) =>
    (item.value as SyncInfo).documents.synced_up_to_local_commit_id >= Number(commitID);
  await new Promise<void>((resolve) => {
    const observer: StoreObserver = ditto.store.registerObserver(
      'SELECT * FROM system:data_sync_info',
      (result: QueryResult) => {
        if (result.items.some(hasUpdate)) {
          observer.cancel();
          resolve();
        }
      },
    );
  });

  const info: SyncInfo = (await ditto.store.execute('SELECT * FROM system:data_sync_info')).items[0].value;
  const peer = (await ditto.store.execute('SELECT isDittoServer, hops FROM system:peers')).items[0].value;
  await ditto.close();
  return { error, isServer: info.is_ditto_server, status: info.documents.sync_session_status, peer };
}
