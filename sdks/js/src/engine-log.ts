import type { Connection } from './connection.ts';
import { Logger, type LogLevel, levelListeners, logFailure } from './logger.ts';

/** The connections to the native library. It has one log for the process, so only the first of them passes the lines on. */
const sharing = new Set<Connection>();

/** Passes the engine's lines to the {@link Logger}. Call the result before the connection closes. */
export function forwardEngineLog(connection: Connection): () => void {
  const isShared = connection.host === 'native';
  const onError = logFailure("Observing the engine's log");
  const onLine = (line: { level: LogLevel; message: string }) => {
    if (!isShared || sharing.values().next().value === connection) {
      Logger.log(line.level, line.message);
    }
  };
  const observe = () => {
    const isVerbose = Logger.minimumLogLevel === 'Verbose';
    if (isShared) {
      connection.watch(
        'log.set',
        { minimumLevel: isVerbose ? 'Verbose' : 'Debug', toStderr: false },
        () => {},
        onError,
      );
    }
    return connection.watch('log.observe', { isVerbose }, onLine, onError);
  };
  let watch = observe();
  const onLevel = () => {
    watch.cancel();
    watch = observe();
  };
  levelListeners.add(onLevel);
  if (isShared) {
    sharing.add(connection);
  }
  return () => {
    levelListeners.delete(onLevel);
    sharing.delete(connection);
  };
}
