import { Authenticator, Ditto, DittoConfig } from '@ibid/react-native';
import type { Collections } from './schema.generated';
import schema from './schema.json';

// Queries and drafts infer their types from the schema.
declare module '@ibid/react-native' {
  interface DittoCollections extends Collections {}
}

// Whoever has the APK can read this token. A real app logs in with the token of its user.
const TOKEN = 'PASTE_TOKEN';

/** Does not wait for the server, so the app opens offline too. `adb reverse` leads this address to your computer. */
export async function openDatabase(url = 'http://127.0.0.1:4080'): Promise<Ditto> {
  const ditto = await Ditto.open(new DittoConfig('tasks', { mode: 'server', url }));
  await ditto.store.execute('ALTER SYSTEM SET schema = :schema', { schema });
  await ditto.auth.setExpirationHandler(() => ditto.auth.login(TOKEN, Authenticator.DEVELOPMENT_PROVIDER));
  ditto.sync.registerSubscription('SELECT * FROM tasks');
  ditto.sync.start();
  return ditto;
}
