// The sign-in state. The key is kept in the browser's storage under the page's path, because one origin may serve
// several databases and servers.
import { apiKey, keyRejection, request } from './api.js';
import { navigate } from './router.js';
import { createStore } from './store.js';

/**
 * The response of `GET /api/v5/whoami`.
 *
 * @typedef {object} Identity
 * @property {string} name of the key or user
 * @property {'read'|'write'|'admin'|'operator'} role
 * @property {boolean} isRestricted whether permissions exclude some documents
 * @property {boolean} mayDiagnose whether it may query devices, and read their reports and logs
 * @property {string} database
 * @property {boolean} isDatabaseInPath
 * @property {'server'|'peer'} kind
 * @property {boolean} hasArchive
 * @property {string} peerKey
 * @property {string} version
 * @property {boolean} [isRadioDemo]
 */

/** `{phase: 'checking'}`, `{phase: 'signedOut', error?}`, `{phase: 'unavailable', error}` or `{phase: 'signedIn', identity}`. */
export const session = createStore({ phase: 'checking' });

const ROLES = ['read', 'write', 'admin', 'operator'];
const STORAGE_PREFIX = 'ibid.key:';
const storageName = (url) => STORAGE_PREFIX + url.pathname;

/** Signing out removes the entries of `localStorage` whose names begin with this. */
export const HISTORY_PREFIX = 'ibid.history:';

/** The time of this browser's last sign-out. A tab keeps a copy with its keys, and so notices a later one even after it was frozen or closed. */
const LAST_SIGN_OUT = 'ibid.signOut';
const hasMissedSignOut = () => sessionStorage.getItem(LAST_SIGN_OUT) !== localStorage.getItem(LAST_SIGN_OUT);

function removeEntries(storage, prefix) {
  for (const name of Object.keys(storage)) {
    if (name.startsWith(prefix)) storage.removeItem(name);
  }
}

function forgetKeysOfTab() {
  removeEntries(sessionStorage, STORAGE_PREFIX);
  sessionStorage.removeItem(LAST_SIGN_OUT);
}

function keepKey(storage, url, key) {
  if (hasMissedSignOut()) forgetKeysOfTab();
  const lastSignOut = localStorage.getItem(LAST_SIGN_OUT);
  if (lastSignOut !== null) sessionStorage.setItem(LAST_SIGN_OUT, lastSignOut);
  storage.setItem(storageName(url), key);
}

/** @returns {Identity} it does not change while a view is shown */
export const identity = () => session.get().identity;

/** Whether the key has at least this role. The server decides anyway; this only spares the user controls that would fail. */
export function can(role) {
  const { role: own, isRestricted } = identity();
  const needed = ROLES.indexOf(role);
  return ROLES.indexOf(own) >= needed && !(isRestricted && needed >= ROLES.indexOf('admin'));
}

/** @param {Storage} storage `sessionStorage` keeps the key for this tab, `localStorage` for this browser */
export async function signIn(key, storage) {
  if (!/^[ -~]+$/.test(key)) throw new Error('An API key has only ASCII letters, digits and punctuation.');
  apiKey.set(key);
  const signedIn = await request('api/v5/whoami');
  keepKey(storage, location, key);
  session.set({ phase: 'signedIn', identity: signedIn });
}

function endSession(error) {
  apiKey.set(null);
  session.set({ phase: 'signedOut', error });
}

/** Signs out of every database in every tab, and forgets the statements. */
export function signOut() {
  removeEntries(localStorage, STORAGE_PREFIX);
  removeEntries(localStorage, HISTORY_PREFIX);
  localStorage.setItem(LAST_SIGN_OUT, String(Date.now()));
  followSignOut();
}

function followSignOut() {
  if (!hasMissedSignOut()) return;
  forgetKeysOfTab();
  if (session.get().phase !== 'signedIn') return;
  endSession();
  navigate('#/', { replace: true }); // the address may hold a statement
}
addEventListener('storage', followSignOut);
addEventListener('pageshow', followSignOut);

function dropRejectedKey(error) {
  for (const storage of [sessionStorage, localStorage]) {
    if (storage.getItem(storageName(location)) === apiKey.get()) storage.removeItem(storageName(location));
  }
  endSession(error);
}

/** Moves the key of a link `#key=KEY`, or `#key=KEY&view=/data`, from the address into this tab's storage. */
function takeKeyFromAddress() {
  const [, key, view = '/'] = /^#key=(.*?)(?:&view=(\/.*))?$/.exec(location.hash) ?? [];
  if (key === undefined) return;
  navigate(`#${view}`, { replace: true });
  keepKey(sessionStorage, location, new URLSearchParams(`key=${key.replaceAll('+', '%2B')}`).get('key'));
}

/** Signs in with the key of the address, or else with a stored one. */
export async function restoreSession() {
  if (hasMissedSignOut()) forgetKeysOfTab();
  takeKeyFromAddress();
  const storage = [sessionStorage, localStorage].find((each) => each.getItem(storageName(location)) !== null);
  if (!storage) {
    session.set({ phase: 'signedOut' });
    return;
  }
  if (session.get().phase !== 'unavailable') session.set({ phase: 'checking' });
  try {
    await signIn(storage.getItem(storageName(location)), storage);
  } catch (error) {
    if (error.isTransient) session.set({ phase: 'unavailable', error });
    else dropRejectedKey(error);
  }
}

/** The page's URL without the database, with a slash at the end. */
export const serverUrl = () => new URL(identity().isDatabaseInPath ? '..' : '.', location.href);

/** Opens the console of another database with the same key. */
export function openDatabase(id, link = '#/') {
  const url = new URL(`${id}/`, serverUrl());
  keepKey(sessionStorage, url, apiKey.get());
  location.assign(url + link);
}

// An expired key and an insufficient role get the same status, so a request to a route that every role may call
// distinguishes them.
let recheck = null;
keyRejection.subscribe(() => {
  if (session.get().phase !== 'signedIn') return;
  recheck ??= request('api/v5/whoami')
    .catch((error) => error.isForbidden && dropRejectedKey(error))
    .finally(() => (recheck = null));
});
