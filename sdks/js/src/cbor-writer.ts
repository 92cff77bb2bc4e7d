/** The major types of RFC 8949, in the high bits of an item's first byte. */
const UNSIGNED = 0x00;
const NEGATIVE = 0x20;
const BYTES = 0x40;
const TEXT = 0x60;
const ARRAY = 0x80;
const MAP = 0xa0;

const FALSE = 0xf4;
const TRUE = 0xf5;
const NULL = 0xf6;
const FLOAT_64 = 0xfb;

const MAX_HEAD_BYTES = 9;
/** Up to this length, a loop copies a string faster than `TextEncoder`. */
const MAX_LOOPED_CHARS = 256;

const utf8 = new TextEncoder();

/**
 * Writes CBOR item by item, so that a statement's arguments are checked and encoded in one pass. Copying them for cborg would make a
 * bulk insert a long task on the page's thread.
 */
export class CborWriter {
  #bytes = new Uint8Array(512);
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  toBytes(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  null(): void {
    this.#byte(NULL);
  }

  boolean(value: boolean): void {
    this.#byte(value ? TRUE : FALSE);
  }

  number(value: number): void {
    if (Number.isSafeInteger(value) && !Object.is(value, -0)) {
      this.#head(value < 0 ? NEGATIVE : UNSIGNED, value < 0 ? -1 - value : value);
    } else {
      this.#byte(FLOAT_64);
      this.#view.setFloat64(this.#advance(8), value);
    }
  }

  bigint(value: bigint): void {
    this.#head(value < 0 ? NEGATIVE : UNSIGNED, value < 0 ? -1n - value : value);
  }

  /** Returns false, and writes nothing, if the string has a lone surrogate. */
  tryString(value: string): boolean {
    if (value.length <= MAX_LOOPED_CHARS && this.#tryAscii(value)) {
      return true;
    }
    if (!value.isWellFormed()) {
      return false;
    }
    this.#content(TEXT, utf8.encode(value));
    return true;
  }

  bytes(value: Uint8Array): void {
    this.#content(BYTES, value);
  }

  startArray(length: number): void {
    this.#head(ARRAY, length);
  }

  startMap(size: number): void {
    this.#head(MAP, size);
  }

  #tryAscii(value: string): boolean {
    const start = this.#length;
    this.#head(TEXT, value.length);
    this.#reserve(value.length);
    const bytes = this.#bytes;
    const offset = this.#advance(value.length);
    for (let i = 0; i < value.length; i++) {
      const code = value.charCodeAt(i);
      if (code > 0x7f) {
        this.#length = start;
        return false;
      }
      bytes[offset + i] = code;
    }
    return true;
  }

  #content(major: number, content: Uint8Array): void {
    this.#head(major, content.length);
    this.#reserve(content.length);
    this.#bytes.set(content, this.#advance(content.length));
  }

  #head(major: number, argument: number | bigint): void {
    const size = Number(argument);
    if (size < 24) {
      this.#byte(major | size);
    } else if (size < 2 ** 8) {
      this.#byte(major | 24);
      this.#view.setUint8(this.#advance(1), size);
    } else if (size < 2 ** 16) {
      this.#byte(major | 25);
      this.#view.setUint16(this.#advance(2), size);
    } else if (size < 2 ** 32) {
      this.#byte(major | 26);
      this.#view.setUint32(this.#advance(4), size);
    } else {
      this.#byte(major | 27);
      this.#view.setBigUint64(this.#advance(8), BigInt(argument));
    }
  }

  /** Writes an item's first byte, and reserves space for the rest of its head. */
  #byte(value: number): void {
    this.#reserve(MAX_HEAD_BYTES);
    this.#bytes[this.#length++] = value;
  }

  #advance(count: number): number {
    this.#length += count;
    return this.#length - count;
  }

  #reserve(count: number): void {
    if (this.#length + count > this.#bytes.length) {
      const larger = new Uint8Array(2 * this.#bytes.length + count);
      larger.set(this.#bytes);
      this.#bytes = larger;
      this.#view = new DataView(larger.buffer);
    }
  }
}
