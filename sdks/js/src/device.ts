import { check, isObject } from './checks.ts';
import type { Connection, Watch } from './connection.ts';
import { DittoError, messageOf } from './errors.ts';
import { logFailure } from './logger.ts';
import { wholeJsonOf } from './values.ts';

// biome-ignore lint/suspicious/noExplicitAny: apps read metadata without a cast, as in Ditto's API
export type Metadata = Record<string, any>;

/** The description of this runtime that servers and their operators see. */
export interface Machine {
  name: string;
  os: string;
  platform: string;
  cores: number;
}

/** In the order of their precedence: Android's user agent also names Linux, and Edge's also names Chrome and Safari. */
const SYSTEMS = {
  Android: /android/i,
  iOS: /iphone|ipad/i,
  macOS: /mac os|darwin/i,
  Windows: /windows|win32/i,
  Linux: /linux/i,
};
const BROWSERS = {
  Firefox: /Firefox|FxiOS/,
  Edge: /Edg/,
  Chrome: /Chrome|CriOS/,
  Safari: /Mac OS.*Safari/,
  WebKit: /WebKit/,
};

export function describeMachine(): Machine {
  const node = globalThis.process?.getBuiltinModule?.('node:os');
  const agent = node ? node.platform() : navigator.userAgent;
  const firstMatch = (names: Record<string, RegExp>) => Object.keys(names).find((name) => names[name]?.test(agent));
  const os = firstMatch(SYSTEMS) ?? 'Generic';
  const platform = `${node ? `Node ${process.versions.node}` : (firstMatch(BROWSERS) ?? 'Browser')} on ${os}`;
  return { name: node?.hostname() ?? platform, os, platform, cores: globalThis.navigator?.hardwareConcurrency ?? 1 };
}

/** A setting that the engine keeps in memory. Each new leader gets the last value that was accepted, and those in flight. */
export class DeviceSetting {
  readonly #connection: Connection;
  readonly #method: string;
  /** The oldest comes first. */
  readonly #setters = new Set<Watch>();

  constructor(connection: Connection, method: string) {
    this.#connection = connection;
    this.#method = method;
  }

  /** Returns the function that keeps the value from later leaders. */
  set(args: object, onError = logFailure(`The call ${this.#method}`), onReply?: () => void): () => void {
    const setter = this.#connection.set(
      this.#method,
      args,
      () => {
        this.#dropBefore(setter);
        onReply?.();
      },
      (error) => {
        this.#drop(setter);
        onError(error);
      },
    );
    this.#setters.add(setter);
    return () => this.#drop(setter);
  }

  #dropBefore(accepted: Watch): void {
    for (const setter of this.#setters) {
      if (setter === accepted) {
        return;
      }
      this.#drop(setter);
    }
  }

  #drop(setter: Watch): void {
    setter.cancel();
    this.#setters.delete(setter);
  }
}

/** Returns the engine's rejection of metadata with the code that this SDK has for it. */
export function metadataError(error: DittoError): DittoError {
  return error.code.startsWith('presence/') ? new DittoError('validation/invalid', error.message) : error;
}

export function metadataToJSON(name: string, metadata: Metadata): string {
  check(isObject(metadata), `The ${name}`, metadata, 'an object', 'validation/not-an-object');
  try {
    return wholeJsonOf(metadata) ?? 'null';
  } catch (cause) {
    throw new DittoError('validation/not-json-compatible', `The ${name} cannot be JSON: ${messageOf(cause)}`, {
      cause,
    });
  }
}

function rejectLoneSurrogates(key: string, value: unknown): unknown {
  if (!key.isWellFormed() || (typeof value === 'string' && !value.isWellFormed())) {
    throw new SyntaxError(`${JSON.stringify(key)} has a lone surrogate`);
  }
  return value;
}

/** Checks on the page, because a setter must throw at once. */
export function checkMetadata(name: string, json: string, maxBytes: number): void {
  check(typeof json === 'string', `The JSON of the ${name}`, json, 'a string', 'validation/invalid-json');
  let value: unknown;
  try {
    value = JSON.parse(json, rejectLoneSurrogates);
  } catch (cause) {
    throw new DittoError('validation/invalid-json', `The ${name} is not valid JSON: ${messageOf(cause)}`, { cause });
  }
  check(isObject(value), `The ${name}`, value, 'a JSON object', 'validation/not-an-object');
  const bytes = new TextEncoder().encode(json).length;
  if (bytes > maxBytes) {
    throw new DittoError(
      'validation/size-limit-exceeded',
      `The ${name} of ${bytes} bytes exceeds the limit of ${maxBytes} bytes`,
    );
  }
}
