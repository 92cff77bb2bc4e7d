import { Ditto, DittoConfig } from '@ibid/sdk';
import schema from '../schema.dql?raw';
import type { Inbox, Jobs } from './schema.generated';

const SERVER = import.meta.env.VITE_SERVER ?? 'http://127.0.0.1:4080';

export type Job = Jobs;
export type JobId = Job['_id'];
/** A note in the inbox may also have edits of a checklist. */
export type Note = Inbox;

/** Every user subscribes to everything, and receives what permissions.json allows. */
export async function openDatabase(): Promise<Ditto> {
  const ditto = await Ditto.open(new DittoConfig('notes', { mode: 'server', url: SERVER }));
  await ditto.store.execute('ALTER SYSTEM SET schema = :schema', { schema });
  await ditto.auth.setExpirationHandler(async () => {
    const user = signedInUser();
    if (user) {
      await logIn(ditto, user);
    }
  });
  for (const collection of ['staff', 'jobs', 'checklists', 'shares', 'notes', 'inbox']) {
    ditto.sync.registerSubscription(`SELECT * FROM ${collection}`);
  }
  if (signedInUser()) {
    ditto.sync.start();
  }
  return ditto;
}

export function signedInUser(): string | null {
  return localStorage.getItem('user');
}

export async function signIn(ditto: Ditto, user: string): Promise<void> {
  await logIn(ditto, user);
  localStorage.setItem('user', user);
  ditto.sync.start();
}

export async function signOut(ditto: Ditto): Promise<void> {
  localStorage.removeItem('user');
  await ditto.auth.logout();
}

/** The example's webhook takes a name as the token. A real app passes the token of its identity provider. */
async function logIn(ditto: Ditto, user: string): Promise<void> {
  const { error } = await ditto.auth.login(user, 'staff');
  if (error) {
    throw error;
  }
}
