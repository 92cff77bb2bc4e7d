// Serves the pages, and the documents of the references. Both references are served from memory.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { build } from 'esbuild';
import express from 'express';

export const BATCH_SIZE = 1000;

const require = createRequire(import.meta.url);
const PAGE = `<!doctype html><script type="importmap">{"imports": {"@ibid/sdk": "/sdk/index.js"}}</script>`;

const references = {
  rxdb(orders) {
    const documents = orders.map(({ _id, ...fields }) => ({ id: _id, ...fields, _deleted: false }));
    return express.Router().get('/:offset', (request, response) => {
      const offset = Number(request.params.offset);
      const batch = documents.slice(offset, offset + BATCH_SIZE);
      response.json({ documents: batch, checkpoint: { offset: offset + batch.length } });
    });
  },
  async pouchdb(orders) {
    const PouchDB = require('pouchdb-core')
      .plugin(require('pouchdb-adapter-memory'))
      .plugin(require('pouchdb-mapreduce'))
      .plugin(require('pouchdb-replication'));
    await new PouchDB('orders').bulkDocs(orders);
    return require('express-pouchdb')(PouchDB, { mode: 'minimumForPouchDB', inMemoryConfig: true });
  },
};

/** Returns the port, the references that are installed, and the files of Ibid's package that pages have asked for. */
export async function startSite(orders) {
  const app = express();
  const installed = [];
  const downloads = new Set();
  for (const [name, serve] of Object.entries(references)) {
    try {
      await build({ entryPoints: [`pages/${name}.js`], outdir: 'bundles', bundle: true, minify: true, format: 'esm' });
      app.use(`/${name}`, await serve(orders));
      installed.push(name);
    } catch (error) {
      console.error(`warning: ${name} is left out: ${error.message}`);
    }
  }
  app.get('/', (_request, response) => response.send(PAGE));
  app.use('/pages', express.static('bundles'), express.static('pages'));
  app.use(
    '/sdk',
    express.static('node_modules/@ibid/sdk/dist', { setHeaders: (_response, file) => downloads.add(file) }),
  );
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { port: server.address().port, installed, downloads };
}
