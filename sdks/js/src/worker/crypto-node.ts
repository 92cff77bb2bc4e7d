import * as crypto from 'node:crypto';
import { type HostCrypto, nonceAt } from './crypto.ts';

const CURVE = 'prime256v1';
const TAG_BYTES = 16;

const base64url = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64url');

function publicPoint(privateKey: Uint8Array): Uint8Array {
  const pair = crypto.createECDH(CURVE);
  pair.setPrivateKey(privateKey);
  return pair.getPublicKey();
}

function jwkOf(point: Uint8Array) {
  return { kty: 'EC', crv: 'P-256', x: base64url(point.subarray(1, 33)), y: base64url(point.subarray(33)) };
}

export const nodeCrypto: HostCrypto = {
  randomBytes: (count) => crypto.randomBytes(count),
  hmac: (key, message) => crypto.createHmac('sha256', key).update(message).digest(),
  seal(key, position, plain) {
    const cipher = crypto.createCipheriv('aes-256-gcm', key, nonceAt(position));
    return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  },
  open(key, position, sealed) {
    const cipher = crypto.createDecipheriv('aes-256-gcm', key, nonceAt(position), { authTagLength: TAG_BYTES });
    try {
      const plain = cipher.setAuthTag(sealed.subarray(-TAG_BYTES)).update(sealed.subarray(0, -TAG_BYTES));
      cipher.final();
      return plain;
    } catch {
      return null;
    }
  },
  newPrivateKey() {
    const pair = crypto.createECDH(CURVE);
    pair.generateKeys();
    return Buffer.from(pair.getPrivateKey('hex').padStart(64, '0'), 'hex');
  },
  publicPoint,
  sign(privateKey, message, isDer) {
    const key = { ...jwkOf(publicPoint(privateKey)), d: base64url(privateKey) };
    return crypto.sign('sha256', message, { key, format: 'jwk', dsaEncoding: isDer ? 'der' : 'ieee-p1363' });
  },
  verify(point, message, signature) {
    try {
      const key = jwkOf(crypto.ECDH.convertKey(point, CURVE) as Buffer);
      return crypto.verify('sha256', message, { key, format: 'jwk', dsaEncoding: 'ieee-p1363' }, signature);
    } catch {
      return false; // not a point of the curve
    }
  },
};
