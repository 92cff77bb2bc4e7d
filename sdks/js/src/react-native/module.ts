import { NativeModules, Platform } from 'react-native';
import { DittoError } from '../errors.ts';

/** The methods of `IbidModule.java`. A Java module takes no `ArrayBuffer`, so bytes travel as Base64. */
export interface JavaModule {
  rootDirectory(): string;
  randomBytes(count: number): string;
  sha256(bytes: string): Promise<string>;
  sleep(delayMs: number): Promise<void>;
  open(): number;
  send(queue: number, frames: string): void;
  /** Resolves with null once the queue is closed. */
  next(queue: number): Promise<string | null>;
  close(queue: number): void;
  createTemporaryFile(bytes: string): Promise<string>;
  deleteFile(path: string): Promise<void>;
  encryptionKey(name: string): Promise<string>;
  deleteKey(name: string): Promise<void>;
  missingPermissions(): Promise<string[]>;
  refreshPermissions(): void;
}

/** A function takes only so many arguments. */
const CHARS_PER_CALL = 8192;

export function obstacle(): string | undefined {
  if (Platform.OS !== 'android') {
    return `@ibid/react-native runs only on Android, and this is ${Platform.OS}`;
  }
  return NativeModules.Ibid
    ? undefined
    : 'This build of the app lacks the Java of @ibid/react-native. Build the app again after installing the package; Expo Go cannot load it';
}

/** Fails at its first use and not at the import, so that an app for several platforms can ask `Ditto.isEnvironmentSupported`. */
export function java(): JavaModule {
  const reason = obstacle();
  if (reason) {
    throw new DittoError('unsupported', reason);
  }
  return NativeModules.Ibid as JavaModule;
}

function pathOf(location: string): string {
  if (location.startsWith('file:/')) {
    const path = location.replace(/^file:(\/\/(localhost(?=\/))?)?/, '');
    try {
      return decodeURIComponent(path);
    } catch {
      // The app has put `file://` before a path, whose % is part of a name.
      return path;
    }
  }
  if (/^([a-z][\w+.-]*:\/\/|data:)/.test(location)) {
    const scheme = location.slice(0, location.indexOf(':'));
    throw new DittoError(
      'validation/invalid',
      `A ${scheme}: URL is not a file. Pass a path or a file: URL, such as that of a copy in the app's cache`,
    );
  }
  return location;
}

/** Returns the absolute path for a `file:` URL, which pickers give, or for a path, which may be relative to the app's folder without backups. */
export function resolvePath(location: string): string {
  const path = pathOf(location);
  const names: string[] = [];
  for (const name of (path.startsWith('/') ? path : `${java().rootDirectory()}/${path}`).split('/')) {
    if (name === '..') {
      names.pop();
    } else if (name !== '' && name !== '.') {
      names.push(name);
    }
  }
  return `/${names.join('/')}`;
}

/** Returns one character for each byte. */
export function latin1(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += CHARS_PER_CALL) {
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + CHARS_PER_CALL));
  }
  return text;
}

export function toBase64(parts: Uint8Array[]): string {
  return btoa(parts.map(latin1).join(''));
}

export function fromBase64(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < bytes.length; i++) {
    bytes[i] = text.charCodeAt(i);
  }
  return bytes;
}
