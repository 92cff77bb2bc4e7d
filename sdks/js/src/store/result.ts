import { decode } from '../cbor.ts';
import { DittoError } from '../errors.ts';
import { isSameData } from '../plain-data.ts';
import { jsonOf, type Untyped } from '../values.ts';

/** One row of a result. */
export class QueryResultItem<T = Untyped> {
  readonly #part: Uint8Array;
  readonly #start: number;
  readonly #end: number;
  #value: T | undefined;

  /** @internal */
  constructor(part: Uint8Array, start: number, end: number) {
    this.#part = part;
    this.#start = start;
    this.#end = end;
  }

  /** The row as an object, decoded once. Integers beyond 2^53 are bigints, and bytes are a `Uint8Array`. */
  get value(): T {
    this.materialize();
    return this.#value as T;
  }

  get isMaterialized(): boolean {
    return this.#value !== undefined;
  }

  /** Decodes {@link value} now. */
  materialize(): void {
    this.#value ??= decode<T>(this.bytes);
  }

  /** Frees {@link value} until it is read again. */
  dematerialize(): void {
    this.#value = undefined;
  }

  cborData(): Uint8Array {
    return this.bytes.slice();
  }

  /** The row as JSON, with all digits of a big integer and with bytes in Base64. */
  jsonString(): string {
    return jsonOf(this.bytes);
  }

  toJSON(): { value: T } {
    return { value: this.value };
  }

  /** @internal What Node's `console.log` shows. */
  [Symbol.for('nodejs.util.inspect.custom')](): { value: T } {
    return this.toJSON();
  }

  /** @internal */
  get bytes(): Uint8Array {
    return this.#part.subarray(this.#start, this.#end);
  }

  /** @internal Whether the app has changed the decoded value. */
  get isModified(): boolean {
    return this.isMaterialized && !isSameData(decode(this.bytes), this.#value);
  }

  /** @internal */
  copy(): QueryResultItem<T> {
    return new QueryResultItem(this.#part, this.#start, this.#end);
  }
}

/** The result of a statement. */
export class QueryResult<T = Untyped> {
  readonly items: QueryResultItem<T>[];
  readonly #ids: Uint8Array | undefined;
  readonly #commit: Commit | undefined;

  /** @internal */
  constructor(items: QueryResultItem<T>[], ids?: Uint8Array, commit?: Commit) {
    this.items = items;
    this.#ids = ids;
    this.#commit = commit;
  }

  /**
   * The commit of a mutation, to compare with `synced_up_to_local_commit_id` in `system:data_sync_info`. It is undefined for other
   * statements, and in a transaction until that has committed.
   */
  get commitID(): number | undefined {
    return this.#commit?.id;
  }

  /** The `_id` of each document that the statement inserted, updated, deleted or evicted. */
  mutatedDocumentIDs(): Untyped[] {
    return this.#ids ? decode(this.#ids) : [];
  }

  /** @deprecated Use {@link mutatedDocumentIDs}. */
  mutatedDocumentIDsV2(): Untyped[] {
    return this.mutatedDocumentIDs();
  }

  /** Frees the decoded values early. This is optional, since a result holds nothing in the database. */
  close(): void {
    for (const item of this.items) {
      item.dematerialize();
    }
  }
}

/** @internal The results of a transaction share one. */
export interface Commit {
  id?: number;
}

/** @internal One message of a result. `rows` has each row as four bytes of length and its CBOR. */
export interface Part {
  part: number;
  rows: Uint8Array;
}

/** @internal The last message of a result. It has only the commit if it comes from the stored reply of a large result. */
export type Reply = (Part & { ids?: Uint8Array; commit?: number }) | { commit: number };

/** @internal Collects the parts of a result. */
export class ResultReader<T> {
  #items: QueryResultItem<T>[] = [];

  /** Decodes the rows in the short task of their message. The app would decode all parts in one long task. */
  add(part: Part): void {
    this.#split(part, (item) => item.materialize());
  }

  takeItems(last: Part): QueryResultItem<T>[] {
    this.#split(last);
    const items = this.#items;
    this.#items = [];
    return items;
  }

  takeResult(reply: Reply, commit: Commit = { id: reply.commit }): QueryResult<T> {
    return 'rows' in reply
      ? new QueryResult(this.takeItems(reply), reply.ids, reply.ids && commit)
      : lostResult(commit);
  }

  #split({ part, rows }: Part, onItem?: (item: QueryResultItem<T>) => void): void {
    if (part === 0) {
      // A new leader starts over.
      this.#items = [];
    }
    const view = new DataView(rows.buffer, rows.byteOffset, rows.length);
    for (let end = 0; end < rows.length;) {
      const start = end + 4;
      end = start + view.getUint32(end);
      const item = new QueryResultItem<T>(rows, start, end);
      this.#items.push(item);
      onItem?.(item);
    }
  }
}

/** The write has succeeded, so its promise must not be rejected. Only reading its rows or ids fails. */
function lostResult<T>(commit: Commit): QueryResult<T> {
  const fail = () => {
    throw new DittoError(
      'query/execution',
      'The write was applied, but its large result was lost with the tab that ran the database',
    );
  };
  return Object.defineProperties(new QueryResult<T>([], undefined, commit), {
    items: { get: fail, enumerable: false },
    mutatedDocumentIDs: { value: fail },
    close: { value: () => {} },
  });
}
