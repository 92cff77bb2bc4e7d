import { gcm } from '@noble/ciphers/aes.js';
import { p256 } from '@noble/curves/nist.js';
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { type HostCrypto, nonceAt } from './crypto.ts';

export const browserCrypto: HostCrypto = {
  randomBytes: (count) => crypto.getRandomValues(new Uint8Array(count)),
  hmac: (key, message) => hmac(sha256, key, message),
  seal: (key, position, plain) => gcm(key, nonceAt(position)).encrypt(plain),
  open(key, position, sealed) {
    try {
      return gcm(key, nonceAt(position)).decrypt(sealed);
    } catch {
      return null;
    }
  },
  newPrivateKey: () => p256.utils.randomSecretKey(),
  publicPoint: (privateKey) => p256.getPublicKey(privateKey, false),
  sign: (privateKey, message, isDer) => p256.sign(message, privateKey, { format: isDer ? 'der' : 'compact' }),
  // The JVM and OpenSSL do not normalize s.
  verify: (point, message, signature) => p256.verify(signature, message, point, { lowS: false }),
};
