import * as cborg from 'cborg';

export function encode(value: unknown): Uint8Array {
  return cborg.encode(value);
}

export function decode<T = unknown>(bytes: Uint8Array): T {
  return cborg.decode(bytes);
}
