import PouchDB from 'pouchdb-browser';

export async function open({ batchSize }) {
  const orders = new PouchDB('orders');
  await orders.info();
  return {
    sync: () => orders.replicate.from(`${location.origin}/pouchdb/orders`, { batch_size: batchSize }),
    first: async (limit) => (await orders.allDocs({ limit, include_docs: true })).rows.map((row) => row.doc._id),
    count: async () => (await orders.info()).doc_count,
  };
}
