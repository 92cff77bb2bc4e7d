import { Ditto, DittoConfig } from '@ibid/sdk';
import schema from '../schema.dql?raw';
import { observeLocalState, setLocalState, useLocalState } from './localState';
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
    if (ditto.auth.userID) {
      await logIn(ditto, ditto.auth.userID);
    }
  });
  for (const collection of ['staff', 'jobs', 'checklists', 'shares', 'notes', 'inbox']) {
    ditto.sync.registerSubscription(`SELECT * FROM ${collection}`);
  }
  // The database syncs while any tab has started sync, so each tab follows the user and the switch.
  const follow = () =>
    ditto.auth.userID && localStorage.getItem('sync') !== 'off' ? ditto.sync.start() : ditto.sync.stop();
  observeLocalState(follow);
  ditto.auth.observeUser(follow);
  return ditto;
}

export function useSyncSwitch(): [isOn: boolean, setOn: (isOn: boolean) => void] {
  return [useLocalState('sync') !== 'off', (isOn) => setLocalState('sync', isOn ? null : 'off')];
}

export async function signIn(ditto: Ditto, user: string): Promise<void> {
  await logIn(ditto, user);
  setLocalState('sync', null);
}

/** The example's webhook takes a name as the token. A real app passes the token of its identity provider. */
async function logIn(ditto: Ditto, user: string): Promise<void> {
  const { error } = await ditto.auth.login(user, 'staff');
  if (error) {
    throw error;
  }
}
