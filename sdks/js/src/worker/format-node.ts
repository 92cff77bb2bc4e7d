/** The file that names the format of a directory. The JVM reads it too, and rejects Node's format before it changes anything. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { DittoError } from '../errors.ts';
import { FILE_NAMES, isNoSpace } from './files.ts';

export const MARKER = 'ibid_format';
export const NEW_MARKER = `${MARKER}.new`;
const VERSION = 3;
const FORMAT = `ibid directory ${VERSION}, for Node`;

/** The first line of the marker. It is empty if there is none. */
function readFormat(path: string): string {
  const file = join(path, MARKER);
  const text = fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file, 'utf8') : '';
  return (text.trim().split(/[\r\n]/)[0] ?? '').trim().slice(0, 100);
}

const versionOf = (format: string) => Number(/^ibid directory (\d+)(,|$)/.exec(format)?.[1] ?? 0);

export const hasVolume = (path: string) => FILE_NAMES.some((name) => fs.existsSync(join(path, name)));

/** Throws if the directory has the database of another SDK, which this one can neither open nor delete. */
export function rejectOtherSdk(path: string): void {
  const found = readFormat(path);
  const isOther = fs.existsSync(join(path, 'ditto_store')) || (versionOf(found) > 0 && !hasVolume(path));
  if (isOther && found !== FORMAT) {
    const what = found ? `the format "${found}" in its file ${MARKER}` : 'the store of another SDK';
    throw new DittoError(
      'store/format',
      `${path} has ${what}, and this SDK reads "${FORMAT}"; use another persistenceDirectory, and let sync bring the documents`,
    );
  }
}

export function rejectNewerFormat(path: string): void {
  const found = readFormat(path);
  if (versionOf(found) > VERSION) {
    throw new DittoError(
      'store/format',
      `${path} has the format "${found}" in its file ${MARKER}, and this SDK reads "${FORMAT}"; use a newer version of Ibid, or start again with Ditto.deleteStore`,
    );
  }
}

/** Writes the marker if it is missing or damaged. A database opens without it on a full disk, since its catalog names the format too. */
export function ensureMarker(path: string): void {
  if (readFormat(path) === FORMAT) return;
  const isRepair = hasVolume(path);
  if (isRepair) process.emitWarning(`The file ${MARKER} in ${path} is damaged or missing, and is written again`);
  try {
    fs.writeFileSync(join(path, NEW_MARKER), `${FORMAT}\n`, { flush: true });
    fs.renameSync(join(path, NEW_MARKER), join(path, MARKER));
  } catch (error) {
    if (!isRepair || !isNoSpace(error)) throw error;
  }
}
