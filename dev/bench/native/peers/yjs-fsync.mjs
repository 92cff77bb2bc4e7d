// Yjs with a log of its updates, which gets an fsync for each commit.
import { appendFileSync, fdatasyncSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { FOLDER, serve } from './app.mjs';
import { yjs } from './yjs-app.mjs';

const log = openSync(join(FOLDER, 'updates'), 'a');

await serve(
  yjs((update) => {
    appendFileSync(log, update);
    fdatasyncSync(log);
  }),
);
