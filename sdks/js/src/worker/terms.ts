/** The rules by which a leader admits a tab, rejects it, or hands the database over to it. */
import { decode, encode } from '../cbor.ts';
import { type Failure, hex, type Opening, type Start, VERSION } from '../protocol.ts';
import type { OpenOptions } from './wasm.ts';

/** The settings that all tabs of a database must agree on. Keys appear only as digests, which every version must compute alike. */
interface Terms {
  version: string;
  directory: string;
  encryptionKey: string | undefined;
  settings: { databaseID: string; connect: string; systemParameters: string };
}

/** A follower's request to join, which it repeats as its heartbeat. Later versions may only add fields. */
export interface Join {
  client: string;
  worker: string;
  terms: Terms;
  /** A tab that sends none takes no part in a takeover. */
  opening?: Opening | undefined;
}

export type Admission =
  | { type: 'admit' }
  | { type: 'reject'; failure: Failure }
  /** The follower belongs to a newer release of the app than the leader. */
  | { type: 'yield' }
  /** The follower belongs to an older release, and has missed the takeover, as a frozen tab does. */
  | { type: 'dismiss' };

export async function termsOf(options: OpenOptions): Promise<Terms> {
  const digest = async (value: unknown) =>
    hex(new Uint8Array(await crypto.subtle.digest('SHA-256', encode({ tabs: value }).slice())));
  const sorted = (fields: object) =>
    Object.entries(fields)
      .filter(([, value]) => value !== undefined)
      .sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    version: VERSION,
    directory: options.directory,
    encryptionKey: options.encryptionKey && (await digest(options.encryptionKey)),
    settings: {
      databaseID: options.databaseID,
      connect: await digest(sorted(options.connect)),
      systemParameters: await digest(sorted(options.systemParameters)),
    },
  };
}

export type Applicant = Pick<Start, 'client' | 'worker' | 'version' | 'options' | 'opening'>;

export async function joinOf({ client, worker, version, options, opening }: Applicant): Promise<Join> {
  return { client, worker, opening, terms: { ...(await termsOf(decode(options))), version } };
}

/** The instance that was opened later counts as the newer release, whatever its version, so that a rollback takes over too. */
export function admission(leader: Join, follower: Join): Admission {
  const failure = conflict(leader.terms, follower.terms);
  if (!failure) {
    return { type: 'admit' };
  }
  const [ours, theirs] = [leader.opening, follower.opening];
  // One page that names two servers for a database has a mistake.
  const isMistake = ours?.page === theirs?.page && leader.terms.settings.connect !== follower.terms.settings.connect;
  if (!ours || !theirs || isMistake || wrongDatabase(leader.terms, follower.terms)) {
    return { type: 'reject', failure };
  }
  return { type: theirs.isPending || theirs.atMs > ours.atMs ? 'yield' : 'dismiss' };
}

/** Returns the reason why two instances cannot share an engine, if there is one. */
export function conflict(leader: Terms, follower: Terms): Failure | undefined {
  return wrongDatabase(leader, follower) ?? otherRelease(leader, follower);
}

/** A tab that could not open the files must not take them from one that can. */
function wrongDatabase(leader: Terms, follower: Terms): Failure | undefined {
  const subject = `The database in ${leader.directory}`;
  if (leader.encryptionKey && !follower.encryptionKey) {
    return { code: 'encryption/key-required', message: `${subject} is encrypted, and needs its key` };
  }
  if (!leader.encryptionKey && follower.encryptionKey) {
    return { code: 'encryption/key-unexpected', message: `${subject} is not encrypted, so it takes no key` };
  }
  if (leader.encryptionKey !== follower.encryptionKey) {
    return { code: 'encryption/key-invalid', message: `${subject} is encrypted with another key` };
  }
  const isSame = leader.settings.databaseID === follower.settings.databaseID;
  return isSame ? undefined : locked(leader, 'another value of config.databaseID');
}

function otherRelease(leader: Terms, follower: Terms): Failure | undefined {
  if (leader.version !== follower.version) {
    return locked(leader, `version ${leader.version} of @ibid/sdk, and this is ${follower.version}`);
  }
  const names = ['connect', 'systemParameters'] as const;
  const setting = names.find((name) => leader.settings[name] !== follower.settings[name]);
  return setting && locked(leader, `another value of config.${setting}`);
}

function locked({ directory }: Terms, difference: string): Failure {
  return {
    code: 'store/persistence-directory-locked',
    message: `The database in ${directory} is already open with ${difference}. Close one of the two instances, or reload the older tab`,
  };
}
