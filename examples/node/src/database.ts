import { readFileSync } from 'node:fs';
import { Authenticator, Ditto, DittoConfig } from '@ibid/sdk';

const SERVER = process.env.TASKS_SERVER ?? 'http://127.0.0.1:4080';
const PROVIDER = process.env.TASKS_PROVIDER ?? Authenticator.DEVELOPMENT_PROVIDER;
const TOKEN = process.env.TASKS_TOKEN ?? 'PASTE_TOKEN';

export const schema = readFileSync(new URL('../schema.dql', import.meta.url), 'utf8');

/** Does not wait for the server, so the app opens offline too. */
export async function openDatabase(folder: string): Promise<Ditto> {
  const ditto = await Ditto.open(new DittoConfig('tasks', { mode: 'server', url: SERVER }, folder));
  await ditto.store.execute('ALTER SYSTEM SET schema = :schema', { schema });
  await ditto.auth.setExpirationHandler(() => ditto.auth.login(TOKEN, PROVIDER));
  ditto.sync.registerSubscription('SELECT * FROM tasks');
  ditto.sync.start();
  return ditto;
}
