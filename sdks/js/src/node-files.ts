import { DittoError, type ErrorCode, messageOf } from './errors.ts';

/** Node's `fs`. It is looked up and not imported, so that a bundler for browsers has nothing to resolve. */
export function nodeFiles(operation: string): typeof import('node:fs') {
  const fs = globalThis.process?.getBuiltinModule?.('node:fs');
  if (!fs) {
    throw new DittoError('unsupported', `${operation} needs the file system of Node, which this platform lacks`);
  }
  return fs;
}

const CODES: Record<string, ErrorCode> = {
  EEXIST: 'io/already-exists',
  ENOENT: 'io/not-found',
  EACCES: 'io/permission-denied',
  EPERM: 'io/permission-denied',
};

/** Returns the error for a failed call of `fs`. */
export function fileError(operation: string, cause: unknown, codes = CODES): DittoError {
  if (cause instanceof DittoError) {
    return cause;
  }
  const code = codes[(cause as { code?: string }).code ?? ''] ?? 'io/operation-failed';
  return new DittoError(code, `${operation} failed: ${messageOf(cause)}`, { cause });
}

export function isNode(): boolean {
  return globalThis.process?.getBuiltinModule !== undefined;
}
