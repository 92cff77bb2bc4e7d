part of '../ibid.dart';

/// The severity of a line of the log.
enum LogLevel {
  /// Something has failed.
  error,

  /// Something may need attention.
  warning,

  /// A normal event.
  info,

  /// A detail for finding a fault.
  debug,

  /// Everything.
  verbose,
}

/// The log of the process, which goes to stderr. Await [Ditto.init] before you use it.
abstract final class DittoLogger {
  static ({void Function(LogLevel level, String message) callback, DittoObserver lines})? _listener;

  /// Whether lines go to stderr, the log file and the callback.
  static bool get isEnabled => _state['isEnabled'] as bool;

  static set isEnabled(bool value) => Queue.process.call('log.set', {'isEnabled': value});

  /// The least severe level that is shown.
  static LogLevel get minimumLogLevel => _named(LogLevel.values, _state['minimumLevel'])!;

  static set minimumLogLevel(LogLevel level) => Queue.process.call('log.set', {'minimumLevel': _nameOf(level)});

  /// Also receives each line that is shown, on the isolate that has set it. It does not keep that isolate alive.
  static void Function(LogLevel level, String message)? get customLogCallback => _listener?.callback;

  static set customLogCallback(void Function(LogLevel level, String message)? callback) {
    _listener?.lines.cancel();
    _listener = callback == null
        ? null
        : (
            callback: callback,
            lines: _EventObserver(Queue.process, 'log.observe', const {}, (line) => _pass(line, callback)),
          );
  }

  static Fields get _state => Queue.process.call('log.get')! as Fields;

  static Future<void> _pass(Fields line, FutureOr<void> Function(LogLevel level, String message) callback) async {
    try {
      await callback(_named(LogLevel.values, line['level'])!, line['message'] as String);
    } on Object catch (error) {
      // Logging the error would call the callback again.
      Zone.current.print('The log callback has failed: $error');
    }
  }

  /// Chooses whether the lines that are shown go to stderr, as they do at first.
  static void setLogToStderr({required bool isEnabled}) => Queue.process.call('log.set', {'toStderr': isEnabled});

  /// Also writes the lines that are shown to a file, or stops that if [path] is null.
  static Future<void> setLogFile(String? path) => _sendToProcess('log.set', {'file': path ?? ''});

  /// Writes the kept log to a new file of gzipped JSON lines, and returns the file's size.
  static Future<int> exportLogs(String path) async => (await _sendToProcess('log.export', {'path': path}))! as int;

  /// Writes a line of the app's own.
  static void log(LogLevel level, String message) =>
      Queue.process.post('log.write', {'level': _nameOf(level), 'message': wellFormed(message)});
}
