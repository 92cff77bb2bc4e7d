import { createRxDatabase } from 'rxdb/plugins/core';
import { replicateRxCollection } from 'rxdb/plugins/replication';
import { getRxStorageDexie } from 'rxdb/plugins/storage-dexie';

const schema = { version: 0, primaryKey: 'id', type: 'object', properties: { id: { type: 'string', maxLength: 24 } } };

export async function open({ batchSize }) {
  const database = await createRxDatabase({ name: 'bench', storage: getRxStorageDexie() });
  const { orders } = await database.addCollections({ orders: { schema } });
  const handler = async (checkpoint) => (await fetch(`/rxdb/${checkpoint?.offset ?? 0}`)).json();
  return {
    sync: () =>
      replicateRxCollection({
        collection: orders,
        replicationIdentifier: 'bench',
        waitForLeadership: false,
        pull: { batchSize, handler },
      }).awaitInitialReplication(),
    first: async (limit) => (await orders.find({ limit }).exec()).map((order) => order.id),
    count: () => orders.count().exec(),
  };
}
