import { copyData, type Fields, fieldOf, isPlainObject, isSameData } from '../plain-data.ts';
import type { Signal } from './binding.ts';
import type { DraftSource } from './draft.ts';
import type { InputDefaults } from './input-defaults.ts';
import { keyOf } from './key.ts';

/** Each call of these methods is one edit, although it assigns many elements. */
const MUTATORS: unknown[] = ['copyWithin', 'fill', 'pop', 'push', 'reverse', 'shift', 'sort', 'splice', 'unshift'];

/** Presents a draft as a mutable object, for `v-model` and `bind:value`. An assignment at any depth is an edit. */
export class DraftModel {
  readonly #source: DraftSource;
  readonly #signal: Signal;
  readonly #defaults: InputDefaults | undefined;
  /** The empty arrays and objects that the app has just assigned to empty fields. Each stays for a microtask. */
  readonly #originals = new Set<{ target: object; name: string | symbol; value: object }>();
  readonly #proxies = new WeakMap<object, object>();
  readonly #targets = new WeakMap<object, object>();
  /** A copy of `#copied`. It is updated in place, so that an app can keep a list's element through remote changes. */
  readonly #root: Fields = {};
  #copied: Fields | undefined;
  /** Whether the app has changed `#root` since it was copied. */
  #isModified = false;
  /** Whether the running write puts an object of the draft in a second place. */
  #hasAlias = false;

  constructor(source: DraftSource, signal: Signal, defaults: InputDefaults | undefined) {
    this.#source = source;
    this.#signal = signal;
    this.#defaults = defaults;
  }

  get data(): Fields | undefined {
    return this.#read(() => this.#copied && (this.#wrap(this.#root) as Fields));
  }

  /** Tells the source all assignments so far. */
  flush(): void {
    this.#adoptOriginals();
    this.#source.recordAssignments();
  }

  /** Repeats edits that have bypassed the proxies: `(data.tags ??= []).push(tag)` changes the app's array, not its copy. */
  #adoptOriginals(): void {
    for (const original of this.#originals) {
      const { target, name, value } = original;
      if (Object.keys(value).length > 0) {
        this.#originals.delete(original);
        this.#assign(target, name, value);
      }
    }
  }

  readonly #handler: ProxyHandler<object> = {
    get: (target, name) => {
      if (Array.isArray(target) && MUTATORS.includes(name)) {
        return (...args: unknown[]) => this.#wrap(this.#mutate(target, name, args));
      }
      const value = this.#read(() =>
        Object.hasOwn(target, name) ? this.#wrap(Reflect.get(target, name)) : Reflect.get(target, name),
      );
      return this.#defaults ? this.#defaults.onRead(target, name, value) : value;
    },
    has: (target, name) => this.#read(() => Reflect.has(target, name)),
    ownKeys: (target) => this.#read(() => Reflect.ownKeys(target)),
    set: (target, name, value) => this.#defaults?.offer(target, name, value) || this.#set(target, name, value),
    deleteProperty: (target, name) => {
      this.#defaults?.remove(target, name);
      this.#write(() => Object.hasOwn(target, name) && Reflect.deleteProperty(target, name));
      return true;
    },
  };

  #set(target: object, name: string | symbol, value: unknown): boolean {
    const isOriginal = (Array.isArray(value) || isPlainObject(value)) && !this.#targets.has(value);
    if (isOriginal && Object.keys(value).length === 0 && Reflect.get(target, name) == null) {
      const original = { target, name, value };
      this.#originals.add(original);
      queueMicrotask(() => {
        this.#adoptOriginals();
        this.#originals.delete(original);
      });
    }
    this.#assign(target, name, value);
    return true;
  }

  #assign(target: object, name: string | symbol, value: unknown): void {
    this.#write(() => {
      const next = this.#unwrap(value);
      const former = Object.getOwnPropertyDescriptor(target, name)?.value;
      return assign(target, name, next) && !isSameData(former, next);
    });
  }

  #mutate(target: unknown[], method: string | symbol, args: unknown[]): unknown {
    let result: unknown;
    this.#write(() => {
      // A copy for each push would make a loop quadratic.
      const former = method === 'push' ? undefined : [...target];
      result = Reflect.get(target, method).apply(target, args.map(this.#unwrap));
      return former ? !isSameData(former, target) : args.length > 0;
    });
    return result;
  }

  #read<R>(read: () => R): R {
    this.#signal.track();
    this.#catchUp();
    return read();
  }

  /** @param write returns whether it has changed anything. Otherwise an effect that assigns a derived value would run forever */
  #write(write: () => boolean): void {
    this.#catchUp();
    this.#hasAlias = false;
    if (write()) {
      this.#isModified = true;
      this.#source.recordLater(this.#readRoot);
      if (this.#hasAlias) {
        this.flush(); // the next access then gives each place its own copy
      }
      this.#signal.trigger();
    }
  }

  readonly #readRoot = (): Fields => {
    this.#adoptOriginals();
    return this.#root;
  };

  #catchUp(): void {
    this.#adoptOriginals();
    const { data } = this.#source.getState();
    if ((data !== this.#copied || this.#isModified) && !this.#source.hasUnrecordedAssignments) {
      this.#isModified = false;
      this.#copied = data;
      copyInto(this.#root, data ?? {}, new Set());
    }
  }

  #wrap(value: unknown): unknown {
    if (!Array.isArray(value) && !isPlainObject(value)) {
      return value;
    }
    const proxy = this.#proxies.get(value) ?? new Proxy(value, this.#handler);
    this.#proxies.set(value, proxy);
    this.#targets.set(proxy, value);
    return proxy;
  }

  readonly #unwrap = (value: unknown): unknown => {
    const target = this.#targets.get(value as object);
    this.#hasAlias ||= target !== undefined;
    return target ?? copyData(value, this.#unwrap);
  };
}

/** Unlike `=`, this treats `__proto__` as a field. */
function assign(target: object, name: string | symbol, value: unknown): boolean {
  return Object.hasOwn(target, name)
    ? Reflect.set(target, name, value)
    : Reflect.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
}

/** Returns a copy of the value that reuses the target's objects, each at most once. */
function copyInto(target: unknown, value: unknown, used: Set<unknown>): unknown {
  if (used.has(target)) {
    return copyData(value);
  }
  used.add(target);
  if (Array.isArray(target) && Array.isArray(value)) {
    const former = new Map(Array.from(target, (element, index) => [identityOf(element, index), element]));
    target.length = 0;
    for (const [index, element] of value.entries()) {
      target.push(copyInto(former.get(identityOf(element, index)), element, used));
    }
    return target;
  }
  if (isPlainObject(target) && isPlainObject(value)) {
    for (const name of Object.keys({ ...target, ...value })) {
      if (Object.hasOwn(value, name)) {
        assign(target, name, copyInto(fieldOf(target, name), value[name], used));
      } else {
        delete target[name];
      }
    }
    return target;
  }
  return copyData(value);
}

function identityOf(element: unknown, index: number): string | number {
  return isPlainObject(element) && element._id != null ? keyOf('', element._id) : index;
}
