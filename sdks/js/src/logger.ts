import { check, kindOf, requireOptionalFunction } from './checks.ts';
import { type DittoError, messageOf } from './errors.ts';
import { exportLog } from './log-export.ts';
import { isNode, nodeFiles } from './node-files.ts';

export type LogLevel = 'Error' | 'Warning' | 'Info' | 'Debug' | 'Verbose';
export type CustomLogCallback = (logLevel: LogLevel, message: string) => void;

const LEVELS: readonly LogLevel[] = ['Error', 'Warning', 'Info', 'Debug', 'Verbose'];
const CONSOLE = { Error: 'error', Warning: 'warn', Info: 'info', Debug: 'debug', Verbose: 'debug' } as const;
const MAX_RECENT_LINES = 2_000;
const MAX_RECENT_LINE_LENGTH = 2_000;

const recent: { timestamp: Date; level: LogLevel; message: string }[] = [];
let minimum: LogLevel = 'Info';
let callback: CustomLogCallback | undefined;
let file: string | undefined;
let inCallback = false;

/** Called when `Verbose` is turned on or off. Engines always send the other levels, for the export. */
export const levelListeners = new Set<() => void>();

/** The log of the library and of its engine, one for a page or a process. Lines go to the console (in Node, standard error), the callback and the log file. */
export class Logger {
  static enabled = true;

  private constructor() {}

  /** `Info` by default. */
  static get minimumLogLevel(): LogLevel {
    return minimum;
  }

  static set minimumLogLevel(level: LogLevel) {
    rank(level);
    const changesVerbose = (level === 'Verbose') !== (minimum === 'Verbose');
    minimum = level;
    for (const listener of changesVerbose ? levelListeners : []) {
      callHandler("Changing the engine's log level", listener);
    }
  }

  static get customLogCallback(): CustomLogCallback | undefined {
    return callback;
  }

  /** Replaces the callback; `undefined` removes it. */
  static async setCustomLogCallback(next: CustomLogCallback | undefined | null): Promise<void> {
    requireOptionalFunction(next, 'The log callback');
    callback = next ?? undefined;
  }

  static get logFile(): string | undefined {
    return file;
  }

  /** In Node, also appends the lines to this file; `undefined` turns that off. A browser warns at the first line. */
  static setLogFile(path: string | undefined | null): void {
    check(path == null || typeof path === 'string', 'The log file', path, 'a path');
    file = path || undefined;
  }

  /** Writes a new file with gzip of JSON lines, and returns its size: in Node the last 2,000 lines down to `Debug`, in React Native the engine's log. */
  static async exportToFile(path: string): Promise<number> {
    return exportLog(path, recent);
  }

  static log(level: LogLevel, message: string): void {
    const isShown = rank(level) <= rank(minimum) && Logger.enabled;
    remember(level, String(message));
    if (isShown) {
      console[consoleMethod(level)](`[ibid] ${message}`);
      appendToFile(level, message);
      passToCallback(level, message);
    }
  }

  static error(message: string): void {
    Logger.log('Error', message);
  }

  static warning(message: string): void {
    Logger.log('Warning', message);
  }

  static info(message: string): void {
    Logger.log('Info', message);
  }

  static debug(message: string): void {
    Logger.log('Debug', message);
  }

  static verbose(message: string): void {
    Logger.log('Verbose', message);
  }
}

/**
 * Runs a handler of the application. Its exceptions and rejections are logged, so that it cannot stop other handlers.
 */
export function callHandler(name: string, handler: () => unknown): void {
  catchAll(handler, (thrown) => Logger.error(`${name} failed: ${traceOf(thrown)}`));
}

function catchAll(action: () => unknown, onError: (thrown: unknown) => void): void {
  try {
    const result = action();
    if (kindOf(result) === 'Promise') {
      (result as Promise<unknown>).catch(onError);
    }
  } catch (thrown) {
    onError(thrown);
  }
}

/** Returns the message and the stack. Only in V8 does the stack begin with the message. */
function traceOf(thrown: unknown): string {
  const message = messageOf(thrown);
  const stack = String((thrown as Error | undefined)?.stack ?? message);
  return stack.includes(message) ? stack : `${message}\n${stack}`;
}

/** Returns a function that logs the failure of a call that is not awaited. */
export function logFailure(operation: string): (error: DittoError) => void {
  return (error) =>
    Logger.log(error.code === 'store/closed' ? 'Debug' : 'Error', `${operation} failed: ${error.message}`);
}

/** In Node only `error` and `warn` write to standard error. Standard output belongs to the program. */
function consoleMethod(level: LogLevel): (typeof CONSOLE)[LogLevel] {
  return isNode() && level !== 'Error' ? 'warn' : CONSOLE[level];
}

function rank(level: LogLevel): number {
  check(LEVELS.includes(level), 'The log level', level, `one of ${LEVELS.join(', ')}`);
  return LEVELS.indexOf(level);
}

function remember(level: LogLevel, message: string): void {
  if (level !== 'Verbose') {
    recent.push({ timestamp: new Date(), level, message: message.slice(0, MAX_RECENT_LINE_LENGTH) });
  }
  if (recent.length > MAX_RECENT_LINES) {
    recent.shift();
  }
}

function appendToFile(level: LogLevel, message: string): void {
  const path = file;
  if (!path) {
    return;
  }
  try {
    nodeFiles('Logger.setLogFile').appendFileSync(path, `${new Date().toISOString()} ${level} ${message}\n`);
  } catch (thrown) {
    file = undefined;
    Logger.warning(`Logging to ${path} has stopped: ${messageOf(thrown)}`);
  }
}

/** A line that the callback logs itself is not passed to it again. */
function passToCallback(level: LogLevel, message: string): void {
  if (inCallback) {
    return;
  }
  inCallback = true;
  // A failure goes to the console alone. As a line of the log it would call the callback again.
  catchAll(
    () => callback?.(level, message),
    (thrown) => console.error('[ibid] The log callback failed:', thrown),
  );
  inCallback = false;
}
