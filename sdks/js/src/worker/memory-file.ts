import type { Handle } from './files.ts';

const CHUNK_BYTES = 64 << 10;

/** A browser kills a tab that uses too much memory, so the database reports a full disk before that. */
const BYTES_MAX = 1 << 30;

/** A sparse file in memory. */
export class MemoryFile implements Handle {
  readonly #chunks: (Uint8Array | undefined)[] = [];
  #length = 0;

  getSize(): number {
    return this.#length;
  }

  truncate(length: number): void {
    if (length > BYTES_MAX) throw new DOMException('a database in memory holds at most 1 GiB', 'QuotaExceededError');
    this.#length = length;
    this.#chunks.length = Math.ceil(length / CHUNK_BYTES);
    this.#chunks[Math.floor(length / CHUNK_BYTES)]?.fill(0, length % CHUNK_BYTES);
  }

  read(into: Uint8Array, { at }: { at: number }): number {
    const start = at % CHUNK_BYTES;
    const count = Math.min(into.length, CHUNK_BYTES - start);
    const chunk = this.#chunks[Math.floor(at / CHUNK_BYTES)];
    if (chunk) into.set(chunk.subarray(start, start + count));
    else into.fill(0, 0, count);
    return count;
  }

  write(from: Uint8Array, { at }: { at: number }): number {
    const index = Math.floor(at / CHUNK_BYTES);
    const part = from.subarray(0, CHUNK_BYTES - (at % CHUNK_BYTES));
    this.#chunks[index] ??= new Uint8Array(CHUNK_BYTES);
    this.#chunks[index].set(part, at % CHUNK_BYTES);
    return part.length;
  }

  flush(): void {}

  close(): void {
    this.truncate(0);
  }
}
