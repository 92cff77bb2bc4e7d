/**
 * What an app imports from `@ibid/react-native`: the API of `@ibid/sdk`, and Android's keys and permissions.
 * @module
 */
import { PermissionsAndroid } from 'react-native';
import { DittoEncryptionKey } from './encryption-key.ts';
import { engineError } from './errors.ts';
import type { Failure } from './protocol.ts';
import { fromBase64, java } from './react-native/module.ts';

export * from './index.ts';

function rethrow({ code, message }: Failure): never {
  throw engineError(code, message);
}

/** Encryption keys that Android's Keystore guards. */
export const DittoKeystore = {
  /** Returns this installation's key of that name, which the first call creates. */
  async encryptionKey(name = 'default'): Promise<DittoEncryptionKey> {
    const bytes = fromBase64(await java().encryptionKey(String(name)).catch(rethrow));
    const key = DittoEncryptionKey.raw(bytes);
    bytes.fill(0);
    return key;
  },

  /** Deletes a key, if it exists. The databases that it encrypts can never be opened again. */
  async deleteKey(name = 'default'): Promise<void> {
    await java().deleteKey(String(name)).catch(rethrow);
  },
};

/** The permissions that the radios and the local network need on this device. */
export const DittoSyncPermissions = {
  /** Returns those that are not granted. */
  async missingPermissions(): Promise<string[]> {
    return java().missingPermissions();
  },

  /** Asks the user for the missing ones, and returns those that are still missing. Sync uses the others at once. */
  async request(): Promise<string[]> {
    const missing = await java().missingPermissions();
    if (missing.length > 0) {
      await PermissionsAndroid.requestMultiple(missing);
      java().refreshPermissions();
    }
    return java().missingPermissions();
  },
};
