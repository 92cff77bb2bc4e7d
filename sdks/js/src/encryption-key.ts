/// <reference lib="esnext.disposable" preserve="true" />
import { DittoError } from './errors.ts';

const KEY_BYTES = 32;

/** Kept outside the objects, so that no debugger's or logger's view of one shows the bytes. */
const secrets = new WeakMap<DittoEncryptionKey, Uint8Array>();

/** The key that encrypts a database at rest: its documents, attachments, logins and device key. */
export class DittoEncryptionKey {
  private constructor() {}

  /** Copies 32 random bytes, such as `crypto.getRandomValues` gives. A password is not suitable. */
  static raw(bytes: Uint8Array): DittoEncryptionKey {
    if (!ArrayBuffer.isView(bytes) || bytes.length !== KEY_BYTES || bytes.byteLength !== KEY_BYTES) {
      throw new DittoError('validation/invalid', `an encryption key needs a Uint8Array of exactly ${KEY_BYTES} bytes`);
    }
    const key = new DittoEncryptionKey();
    secrets.set(key, Uint8Array.from(bytes));
    return key;
  }

  /** Overwrites this copy of the key, which then opens nothing. Open databases keep working. */
  async destroy(): Promise<void> {
    secrets.get(this)?.fill(0);
    secrets.delete(this);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.destroy();
  }

  /** Hides the key, as `toJSON` does. */
  toString(): string {
    return 'DittoEncryptionKey[REDACTED]';
  }

  toJSON(): string {
    return this.toString();
  }
}

/** @internal Returns undefined for a destroyed key. */
export function bytesIfIntact(key: DittoEncryptionKey): Uint8Array | undefined {
  return secrets.get(key)?.slice();
}

/** @internal */
export function keyBytes(key: DittoEncryptionKey): Uint8Array {
  const bytes = bytesIfIntact(key);
  if (bytes) return bytes;
  throw new DittoError(
    'validation/invalid',
    'the encryptionKey was destroyed, or was not made by DittoEncryptionKey.raw',
  );
}
