// PouchDB on LevelDB, which keeps its data but makes no fsync, with its replication over HTTP.
import { once } from 'node:events';
import express from 'express';
import expressPouchdb from 'express-pouchdb';
import PouchDB from 'pouchdb';
import { FOLDER, HOST, serve } from './app.mjs';

const BATCH_SIZE = 1000;
const NAME = 'bench';

const Stored = PouchDB.defaults({ prefix: `${FOLDER}/` });
const orders = new Stored(NAME);

await serve({
  async insert(documents) {
    await orders.bulkDocs(documents);
  },
  count: async () => (await orders.info()).doc_count,
  async listen(port) {
    const routes = expressPouchdb(Stored, { mode: 'minimumForPouchDB', inMemoryConfig: true });
    await once(express().use(routes).listen(port, HOST), 'listening');
  },
  connect(url) {
    PouchDB.replicate(`${url.replace('ws:', 'http:')}/${NAME}`, orders, { live: true, batch_size: BATCH_SIZE }).on(
      'error',
      (error) => console.error(error.message),
    );
  },
  async observe(onUpdate) {
    orders.changes({ since: (await orders.info()).update_seq, live: true }).on('change', onUpdate);
  },
  find: (id) => orders.get(id),
  setCounter: (order, counter) => orders.put({ ...order, counter }),
});
