/** The part `crypto` of the host, as Java's `JsCrypto` calls it. The engine cannot wait, so WebCrypto does not serve. */
export interface HostCrypto {
  randomBytes(count: number): Uint8Array;
  /** HMAC-SHA256. */
  hmac(key: Uint8Array, message: Uint8Array): Uint8Array;
  /** AES-256-GCM. The tag follows the ciphertext. */
  seal(key: Uint8Array, position: number, plain: Uint8Array): Uint8Array;
  /** Returns null if the tag does not match. */
  open(key: Uint8Array, position: number, sealed: Uint8Array): Uint8Array | null;
  /** A number of 32 bytes for P-256. */
  newPrivateKey(): Uint8Array;
  /** Uncompressed. */
  publicPoint(privateKey: Uint8Array): Uint8Array;
  sign(privateKey: Uint8Array, message: Uint8Array, isDer: boolean): Uint8Array;
  verify(compressedPoint: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

export function nonceAt(position: number): Uint8Array {
  const nonce = new Uint8Array(12);
  new DataView(nonce.buffer).setBigUint64(4, BigInt(position));
  return nonce;
}
