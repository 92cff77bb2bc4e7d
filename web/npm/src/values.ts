import { decode, encode } from './cbor.ts';
import { DittoError } from './errors.ts';

/** A value whose shape only the app knows. */
// biome-ignore lint/suspicious/noExplicitAny: apps written for Ditto read fields without a cast
export type Untyped = any;

/**
 * What JSON can hold, a bigint of 64 bits, or bytes (`Uint8Array`, `ArrayBuffer`). As in JSON, an `undefined` property is left out, and
 * `toJSON` is called, so that a `Date` becomes a string. A `Map` with string keys becomes an object.
 */
export type DQLQueryArgumentValue = Untyped;

/** The values of a statement's `:name` placeholders. */
export type DQLQueryArguments = { [name: string]: DQLQueryArgumentValue };

/** The engine's limit, less the object of the arguments. */
const MAX_DEPTH = 255;
const MAX_STEPS_SHOWN = 12;

/** Returns the CBOR of a statement's arguments, or throws an error that names the invalid one. */
export function encodeArguments(args: DQLQueryArguments | null | undefined): Uint8Array {
  const kind = kindOf(args ?? {});
  if (kind !== 'Object' && kind !== 'Map') {
    throw new DittoError(
      'query/arguments-invalid',
      `The arguments of a statement must be an object, but their type is ${kind}`,
    );
  }
  return encode(new Normalizer().value(args ?? {}));
}

/** Throws unless the statement is a string that UTF-8 can hold. */
export function checkQuery(query: unknown): void {
  if (typeof query !== 'string') {
    throw new DittoError('query/invalid', `A statement must be a string, but its type is ${kindOf(query)}`);
  }
  if (!query.isWellFormed()) {
    throw new DittoError('query/invalid', 'The statement has a lone surrogate');
  }
}

/** Unlike `instanceof`, this knows the objects of another frame. */
function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

/** Copies a value into plain data. */
class Normalizer {
  readonly #path: (string | number)[] = [];
  readonly #parents: object[] = [];

  value(given: Untyped): unknown {
    switch (typeof given) {
      case 'string':
        return given.isWellFormed() ? given : this.#reject('has a lone surrogate');
      case 'bigint':
        return BigInt.asIntN(64, given) === given
          ? given
          : this.#reject('does not fit into a signed integer of 64 bits');
      case 'number':
      case 'boolean':
      case 'undefined':
        return given;
      case 'object':
        return given === null ? null : this.#nested(given);
      default:
        return this.#reject(`is a ${typeof given}`);
    }
  }

  #nested(given: object): unknown {
    if (this.#parents.includes(given)) {
      this.#reject('contains itself');
    }
    if (this.#parents.length > MAX_DEPTH) {
      this.#reject(`is nested deeper than ${MAX_DEPTH} levels`);
    }
    this.#parents.push(given);
    const plain = this.#object(given);
    this.#parents.pop();
    return plain;
  }

  #object(given: Untyped): unknown {
    if (Array.isArray(given)) {
      return [...given].map((element, index) => this.#child(index, element) ?? null);
    }
    const kind = Object.getPrototypeOf(given) === Object.prototype ? 'Object' : kindOf(given);
    if (kind === 'Uint8Array' || kind === 'Uint8ClampedArray' || kind === 'ArrayBuffer') {
      return new Uint8Array(given);
    }
    if (kind === 'Date' && Number.isNaN(given.getTime())) {
      this.#reject('is an invalid Date');
    }
    if (kind === 'Map') {
      return this.#fields([...given.keys()], (name) => given.get(name));
    }
    const json = typeof given.toJSON === 'function' ? given.toJSON() : given;
    if (json !== given) {
      return this.value(json);
    }
    return kind === 'Object'
      ? this.#fields(Object.keys(given), (name) => given[name])
      : this.#reject(`has the type ${kind}, which a document cannot hold`);
  }

  #fields(names: unknown[], read: (name: string) => unknown): object {
    // Without a prototype, `__proto__` is a name like any other. But such objects are slower.
    const fields = names.includes('__proto__') ? Object.create(null) : {};
    for (const name of names) {
      if (typeof name !== 'string' || !name.isWellFormed()) {
        this.#reject('has a key that is not a well-formed string');
      }
      fields[name] = this.#child(name, read(name));
    }
    return fields;
  }

  #child(step: string | number, value: unknown): unknown {
    this.#path.push(step);
    const plain = this.value(value);
    this.#path.pop();
    return plain;
  }

  #reject(problem: string): never {
    const steps = this.#path
      .slice(0, MAX_STEPS_SHOWN)
      .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`));
    const subject = steps.length === 0 ? 'The object of the arguments' : `The argument :${steps.join('').slice(1)}`;
    throw new DittoError('query/arguments-invalid', `${subject} ${problem}`);
  }
}

/** The JSON of an encoded value, with all digits of a big integer and with bytes in Base64. */
export function jsonOf(cbor: Uint8Array): string {
  return stringify(decode(cbor));
}

function stringify(value: unknown): string {
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  }
  if (value instanceof Uint8Array) {
    return `"${btoa(Array.from(value, (byte) => String.fromCharCode(byte)).join(''))}"`;
  }
  if (Array.isArray(value)) {
    return `[${value.map(stringify).join(',')}]`;
  }
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${stringify(field)}`).join(',')}}`;
}
