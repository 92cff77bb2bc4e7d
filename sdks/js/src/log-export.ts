import { fileError, nodeFiles } from './node-files.ts';

/** Writes a new file with gzip of JSON lines, and returns its size. */
export async function exportLog(path: string, recent: readonly object[]): Promise<number> {
  const fs = nodeFiles('Logger.exportToFile');
  const lines = recent.map((line) => `${JSON.stringify(line)}\n`).join('');
  const gzip = process.getBuiltinModule('node:zlib').gzipSync(lines);
  try {
    await fs.promises.writeFile(path, gzip, { flag: 'wx' });
  } catch (cause) {
    throw fileError(`Exporting the log to ${path}`, cause);
  }
  return gzip.byteLength;
}
