/** Finds and loads the optional package `@ibid/native`. Node's own `require` does that at run time, so that no bundler or test runner sees it. */
import { messageOf } from '../errors.ts';
import { VERSION } from '../protocol.ts';

const PACKAGE = '@ibid/native';

/** The exports of the package. */
export interface NativeLibrary {
  /** The file `libibid.so`. */
  readonly path: string;
  /** Opens a queue, and returns the file descriptor of its socket. */
  openStream(): number;
}

export type Installation =
  { name: 'absent' } | { name: 'unusable'; reason: string } | { name: 'loaded'; library: NativeLibrary };

let installation: Installation | undefined;

export function nativeInstallation(): Installation {
  installation ??= load();
  return installation;
}

function load(): Installation {
  // A bundler that writes CommonJS leaves no URL. Loading the Wasm then fails, with the remedy.
  if (!import.meta.url) {
    return { name: 'absent' };
  }
  const loadModule = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  try {
    loadModule.resolve(`${PACKAGE}/package.json`);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') {
      return { name: 'absent' };
    }
  }
  try {
    const reason = mismatch(loadModule(`${PACKAGE}/package.json`));
    return reason ? { name: 'unusable', reason } : { name: 'loaded', library: loadModule(PACKAGE) };
  } catch (thrown) {
    return { name: 'unusable', reason: `Loading ${PACKAGE} failed: ${messageOf(thrown)}` };
  }
}

function mismatch({ version, os, cpu }: { version: string; os: string[]; cpu: string[] }): string | undefined {
  if (version !== VERSION) {
    return `${PACKAGE} has version ${version}, and @ibid/sdk has ${VERSION}. Install both from the same release`;
  }
  if (!os.includes(process.platform) || !cpu.includes(process.arch)) {
    return `${PACKAGE} is built for ${os}-${cpu}, and this is ${process.platform}-${process.arch}. Remove it to run on the Wasm, which syncs only through a server`;
  }
  return undefined;
}
