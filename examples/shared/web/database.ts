import { Authenticator, Ditto, DittoConfig } from '@ibid/sdk';
import schema from '../schema.dql?raw';
import type { Collections } from './schema.generated';

// Queries and drafts infer their types from the schema.
declare module '@ibid/sdk' {
  interface DittoCollections extends Collections {}
}

const SERVER = import.meta.env.VITE_SERVER ?? 'http://127.0.0.1:4080';
const PROVIDER = import.meta.env.VITE_PROVIDER ?? Authenticator.DEVELOPMENT_PROVIDER;
// Whoever loads the page can read this token. A real app logs in with the token of its user.
const TOKEN = import.meta.env.VITE_TOKEN ?? 'PASTE_TOKEN';

/** Does not wait for the server, so the app opens offline too. */
export async function openDatabase(): Promise<Ditto> {
  const ditto = await Ditto.open(new DittoConfig('tasks', { mode: 'server', url: SERVER }));
  await ditto.store.execute('ALTER SYSTEM SET schema = :schema', { schema });
  await ditto.auth.setExpirationHandler(() => ditto.auth.login(TOKEN, PROVIDER));
  ditto.sync.registerSubscription('SELECT * FROM tasks');
  ditto.sync.start();
  return ditto;
}
