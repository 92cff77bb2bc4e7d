import type { Connection } from './connection.ts';
import { Logger, type LogLevel, levelListeners, logFailure } from './logger.ts';

/** Passes the Wasm's lines to the {@link Logger}. Call the result before the connection closes. */
export function forwardEngineLog(connection: Connection): () => void {
  const observe = () =>
    connection.watch<{ level: LogLevel; message: string }>(
      'log.observe',
      { isVerbose: Logger.minimumLogLevel === 'Verbose' },
      ({ level, message }) => Logger.log(level, message),
      logFailure("Observing the engine's log"),
    );
  let watch = observe();
  const onLevel = () => {
    watch.cancel();
    watch = observe();
  };
  levelListeners.add(onLevel);
  return () => levelListeners.delete(onLevel);
}
