/** Checks and writes the marker of a directory that the Wasm opens. */
import * as fs from 'node:fs';
import { join } from 'node:path';
import { DittoError } from '../errors.ts';
import { hasVolume, MARKER, MIGRATING, readFormat, STORE, WASM_FORMAT } from '../folder-format.ts';
import { isNoSpace } from './files.ts';

export const NEW_MARKER = `${MARKER}.new`;

const versionOf = (format: string) => Number(/^ibid directory (\d+)(,|$)/.exec(format)?.[1] ?? 0);

/** Throws if the directory has the database of another SDK, which this one can neither open nor delete. */
export function rejectOtherSdk(path: string): void {
  const found = readFormat(path);
  if (found === MIGRATING || found.startsWith('ibid directory 2, sorted-files')) {
    throw new DittoError(
      'store/format',
      `${path} has the format "${found}" of @ibid/native or another SDK, which the Wasm cannot read; install @ibid/native, or use another persistenceDirectory, and let sync bring the documents`,
    );
  }
  const isOther = fs.existsSync(join(path, STORE)) || (versionOf(found) > 0 && !hasVolume(path));
  if (isOther && found !== WASM_FORMAT) {
    const what = found ? `the format "${found}" in its file ${MARKER}` : 'the store of another SDK';
    throw new DittoError(
      'store/format',
      `${path} has ${what}, and this SDK reads "${WASM_FORMAT}"; use another persistenceDirectory, and let sync bring the documents`,
    );
  }
}

export function rejectNewerFormat(path: string): void {
  const found = readFormat(path);
  if (versionOf(found) > versionOf(WASM_FORMAT)) {
    throw new DittoError(
      'store/format',
      `${path} has the format "${found}" in its file ${MARKER}, and this SDK reads "${WASM_FORMAT}"; use a newer version of Ibid, or start again with Ditto.deleteStore`,
    );
  }
}

/** Writes the marker if it is missing or damaged. A database opens without it on a full disk, since its catalog names the format too. */
export function ensureMarker(path: string): void {
  if (readFormat(path) === WASM_FORMAT) return;
  const isRepair = hasVolume(path);
  if (isRepair) process.emitWarning(`The file ${MARKER} in ${path} is damaged or missing, and is written again`);
  try {
    writeMarker(path, WASM_FORMAT);
  } catch (error) {
    if (!isRepair || !isNoSpace(error)) throw error;
  }
}

/** Replaces the marker atomically. The caller fsyncs the directory. */
export function writeMarker(path: string, format: string): void {
  fs.writeFileSync(join(path, NEW_MARKER), `${format}\n`, { flush: true });
  fs.renameSync(join(path, NEW_MARKER), join(path, MARKER));
}
