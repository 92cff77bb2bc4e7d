// The imports of a module that TeaVM 0.16 compiled. TeaVM's own loader builds them from strings, which a content security policy forbids.

/** The build appends the scripts of `@JSBody` to this file. */
const scripts = {};

const JAVA = Symbol('java');
const COMPILE_OPTIONS = { builtins: ['js-string'] };
const MAX_ARGUMENTS = 32;
const MAX_PAGES = 32768;

export async function load(source, { onCrash } = {}) {
  const module = await compile(source);
  const boundary = new Boundary(onCrash);
  const exports = {};
  const strings = new StringFallback();
  const instance = await WebAssembly.instantiate(module, {
    ...memoryImports(module),
    'wasm:js-string': strings,
    teavm: runtimeImports(boundary),
    teavmConsole: { putcharStdout: lineWriter(console.log), putcharStderr: lineWriter(console.error) },
    teavmDate: { currentTimeMillis: () => Date.now() },
    teavmMath: Math,
    teavmJso: { ...valueImports(), ...callImports(boundary), ...objectImports(boundary), jsExports: () => exports, stringBuiltinsSupported: () => !strings.isLinked },
  });
  boundary.wasm = instance.exports;
  for (const [name, exported] of Object.entries(instance.exports)) {
    if (exported instanceof WebAssembly.Global) exports[name] = exported.value;
  }
  return { exports };
}

async function compile(source) {
  if (source instanceof WebAssembly.Module) return source;
  if (!source.headers) return WebAssembly.compile(source, COMPILE_OPTIONS);
  if (!source.ok) throw new Error(`Fetching ${source.url} failed with status ${source.status}`);
  return source.headers.get('content-type') === 'application/wasm'
    ? WebAssembly.compileStreaming(source, COMPILE_OPTIONS)
    : compile(await source.arrayBuffer());
}

/** Translates exceptions between the two languages, and stops the instance after a crash. */
class Boundary {
  wasm;
  #onCrash;
  #crash;

  constructor(onCrash) {
    this.#onCrash = onCrash;
  }

  /** Wraps a Java function for JavaScript. */
  exported(javaFunction) {
    return (...args) => {
      if (this.#crash) throw this.#crash;
      try {
        return javaFunction(...args);
      } catch (thrown) {
        throw thrown instanceof WebAssembly.Exception ? this.#toError(thrown) : this.#crashed(thrown);
      }
    };
  }

  /** Wraps a JavaScript function for Java. After a crash in a nested call, the Java caller must not go on either. */
  imported(jsFunction) {
    return (...args) => {
      try {
        const result = jsFunction(...args);
        if (!this.#crash) return result;
      } catch (thrown) {
        if (!this.wasm) throw thrown;
        if (!this.#crash) this.wasm['teavm.js.throwException'](thrown?.[JAVA] ?? this.wasm['teavm.js.wrapException'](thrown));
      }
      throw this.#crash;
    };
  }

  #toError(thrown) {
    const exception = thrown.getArg(this.wasm['teavm.javaException'], 0);
    const original = this.wasm['teavm.js.extractException'](exception);
    if (original !== null) return original;
    const origin = this.wasm['teavm.getJsException']?.(exception);
    const message = this.wasm['teavm.stringToJs'](this.wasm['teavm.exceptionMessage']?.(exception) ?? null);
    return Object.defineProperty(new Error(message ?? origin?.message, { cause: origin }), JAVA, { value: exception });
  }

  #crashed(cause) {
    if (!this.#crash) {
      this.#crash = new Error(`The database engine crashed: ${cause}`, { cause });
      this.#onCrash?.(this.#crash);
    }
    return this.#crash;
  }
}

/** For an engine without the string builtins. Only such an engine reads these imports, and the module then copies by the character. */
class StringFallback {
  isLinked = false;
  fromCharCode = (code) => String.fromCharCode(code);
  concat = (first, second) => first + second;
  charCodeAt = (text, index) => text.charCodeAt(index);
  length = (text) => text.length;
  substring = (text, start, end) => text.substring(start, end);

  get fromCharCodeArray() {
    this.isLinked = true;
    return () => {
      throw new Error('JavaScript cannot access a Wasm array');
    };
  }

  get intoCharCodeArray() {
    return this.fromCharCodeArray;
  }
}

/** Objects live on the collected heap. The linear memory has only constants, and the buffer through which bytes are copied. */
function memoryImports(module) {
  const [section] = WebAssembly.Module.customSections(module, 'teavm.memoryRequirements');
  const { min, dataSize } = JSON.parse(new TextDecoder().decode(section));
  const memory = new WebAssembly.Memory({ initial: min, maximum: MAX_PAGES });
  return {
    env: { memory },
    bytes: {
      copyOut: (address, target, offset, count) => target.set(new Uint8Array(memory.buffer, address, count), offset),
      copyIn: (address, source, offset, count) => new Uint8Array(memory.buffer, address, count).set(source.subarray(offset, offset + count)),
    },
    teavmMemory: { linearMemory: () => memory.buffer, notifyHeapResized() {}, heapOffset: Math.ceil(dataSize / 256) * 256, maxSize: 2 ** 31 - 1 },
  };
}

function runtimeImports(boundary) {
  let origin;
  return {
    // The constructor of an exception calls these two in turn.
    takeStackTrace(className) {
      const error = new Error(className);
      origin = error;
      return { getStack: () => framesOf(error) };
    },
    decorateException: (exception) => boundary.wasm?.['teavm.setJsException'](exception, origin),
    createWeakRef(referent, _reference, queue) {
      if (queue !== null) throw new Error('The loader supports no ReferenceQueue');
      return new WeakRef(referent);
    },
    deref: (reference) => reference.deref() ?? null,
  };
}

function framesOf(error) {
  return error.stack
    .split('\n')
    .filter((line) => line.includes('wasm-function'))
    .map((line) => ({ className: 'wasm', method: line.replace(/^\s*at /, ''), file: null, line: -1 }));
}

function lineWriter(write) {
  let line = '';
  return (code) => {
    if (code === 10) write(line);
    line = code === 10 ? '' : line + String.fromCharCode(code);
  };
}

function valueImports() {
  const imports = {
    wrapBoolean: Boolean,
    unwrapBoolean: Boolean,
    isUndefined: (value) => value === undefined,
    isPrimitive: (value, type) => value === null || typeof value === type,
    instanceOf: (value, type) => value instanceof type,
    instanceOfOrNull: (value, type) => value === null || value instanceof type,
    sameRef: (a, b) => a === b,
    emptyArray: () => [],
    appendToArray: (array, element) => array.push(element),
    concatArray: (a, b) => a.concat(b),
  };
  // The signature of each import converts the number.
  for (const type of ['Byte', 'Short', 'Char', 'Int', 'Long', 'Float', 'Double']) {
    imports[`wrap${type}`] = imports[`unwrap${type}`] = (number) => number;
  }
  return imports;
}

function callImports(boundary) {
  const setProperty = boundary.imported((object, name, value) => {
    (object ?? globalThis)[name] = value;
  });
  const imports = {
    global: (name) => globalThis[name],
    getProperty: boundary.imported((object, name) => (object === null ? globalThis : object)[name]),
    setProperty,
    setPropertyPure: setProperty,
    apply: boundary.imported((object, name, args) => (object === null ? globalThis : object)[name](...args)),
  };
  const byArity = {
    createFunction: (...parametersAndBody) => scripts[/\$script\d+\$/.exec(parametersAndBody.at(-1))[0]],
    callFunction: boundary.imported((callee, ...args) => callee(...args)),
    callMethod: boundary.imported((object, name, ...args) => (object === null ? globalThis : object)[name](...args)),
    construct: boundary.imported((Type, ...args) => new Type(...args)),
    arrayOf: (...elements) => elements,
  };
  for (const [name, call] of Object.entries(byArity)) {
    for (let arity = 0; arity < MAX_ARGUMENTS; arity++) imports[name + arity] = call;
  }
  return imports;
}

/** Gives each object one counterpart in the other language. The class of a Java object is a prototype. */
function objectImports(boundary) {
  const [inJavaScript, inJava, functions, hashCodes] = [new WeakMap(), new WeakMap(), new WeakMap(), new WeakMap()];
  const once = (known, key, create) => known.get(key) ?? known.set(key, create(key)).get(key);
  const isObject = (value) => Object(value) === value;
  const method = (javaFunction) => {
    const call = boundary.exported(javaFunction);
    return function (...args) {
      return call(this, ...args);
    };
  };
  let hashed = 0;
  return {
    defineFunction: (javaFunction) => boundary.exported(javaFunction),
    createClass: (_name, parent) => Object.create(parent ?? Object.prototype),
    defineStaticMethod: (prototype, name, javaFunction) => Object.assign(prototype, { [name]: boundary.exported(javaFunction) }),
    exportClass: (prototype) => prototype,
    defineMethod: (prototype, name, javaFunction) => Object.assign(prototype, { [name]: method(javaFunction) }),
    defineProperty: (prototype, name, get, set) => Object.defineProperty(prototype, name, { get: method(get), set: set ? method(set) : undefined }),
    javaObjectToJS: (object, prototype) => (object === null ? null : once(inJavaScript, object, () => Object.create(prototype, { [JAVA]: { value: object } }))),
    unwrapJavaObject: (object) => object[JAVA],
    asFunction: (object, name) => (object ? once(functions, object, () => object[name].bind(object)) : null),
    functionAsObject: (callee, name) => (callee ? { [name]: callee } : null),
    wrapObject(value) {
      if (value === null) return null;
      const wrap = boundary.wasm['teavm.jso.createWrapper'];
      return isObject(value) ? (value[JAVA] ?? once(inJava, value, wrap)) : wrap(value);
    },
    hashCode: (value) => (isObject(value) ? once(hashCodes, value, () => ++hashed) : 0),
    getJavaException: (error) => error?.[JAVA] ?? null,
    getJSException: (exception) => boundary.wasm['teavm.js.extractException'](exception) ?? boundary.wasm['teavm.getJsException'](exception),
  };
}

