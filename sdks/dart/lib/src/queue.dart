import 'dart:async';
import 'dart:convert';
import 'dart:ffi';
import 'dart:isolate';

import 'cbor.dart';
import 'errors.dart';
import 'native.dart';

/// The receiver of a watch. Its functions must not throw. `onEnd` has no error if the database has closed.
typedef Watcher = ({void Function(Object? event) onEvent, void Function(DittoException? error) onEnd});

/// Bounds [_warnedFields], which starts anew when it is full.
const _warnedFieldsMax = 256;

final Set<String> _warnedFields = {};

void _warnOfTruncatedTime(String field) {
  if (_warnedFields.length == _warnedFieldsMax) {
    _warnedFields.clear();
  }
  if (_warnedFields.add(field)) {
    final message = 'The time in the field $field is stored without its fraction of a millisecond';
    Queue.process.post('log.write', {'level': 'Warning', 'message': message});
  }
}

/// Encodes a value of the app, or throws an exception with [errorCode] that names the part without an encoding.
CborWriter encodeValue(Object? value, String errorCode) {
  try {
    return CborWriter(value)..truncatedFields.forEach(_warnOfTruncatedTime);
  } on UnencodableValue catch (error, trace) {
    final message = 'A value cannot be stored: ${error.describe(root: 'args')}';
    Error.throwWithStackTrace(DittoException(errorCode, message), trace);
  }
}

/// Replaces each half of a surrogate pair, for text that is only shown.
String wellFormed(String text) => utf8.decode(utf8.encode(text));

/// A queue of the library, which passes each message to its request or watch on the isolate's event loop.
///
/// The library posts one message to a port, and the next one only when it is asked again. So the messages of a busy
/// isolate stay in the library, which bounds them. The port keeps this object reachable, so its finalizer runs only
/// when the isolate ends.
final class Queue implements Finalizable {
  /// Opens a queue for a database, which keeps the isolate alive until the queue is closed.
  Queue.forDatabase() : this._(keepsIsolateAlive: true);

  Queue._({required this._keepsIsolateAlive}) : _handle = Library.instance.openQueue() {
    _library.queueCloser.attach(this, Pointer.fromAddress(_handle), detach: this);
    _port.keepIsolateAlive = _keepsIsolateAlive;
    _awaitMessage();
  }

  /// The isolate's queue for the calls that need no database. Only a request in flight keeps the isolate alive.
  static final Queue process = Queue._(keepsIsolateAlive: false);

  /// The event loop gets a turn after this many messages, or this many answers that came at once.
  static const _batchSize = 256;

  static const _retryDelay = Duration(milliseconds: 20);

  final Library _library = Library.instance;
  final int _handle;
  final bool _keepsIsolateAlive;
  late final RawReceivePort _port = RawReceivePort(_onPosted, 'ibid');
  final Map<int, Completer<Object?>> _requests = {};
  final Map<int, Watcher> _watchers = {};
  int _lastId = 0;
  int _immediateAnswers = 0;

  /// Null until [close] is called.
  Completer<void>? _closing;

  /// Whether the queue has begun to close, and so rejects calls.
  bool get isClosed => _closing != null;

  /// Returns a number that no call or attachment handle of this queue has had.
  int newId() => ++_lastId;

  /// Makes a request, and blocks until its answer.
  Object? call(String method, [Fields arguments = const {}]) =>
      _unlessFailed(_library.call(_handle, method, _encode(arguments).bytes)).value;

  /// Makes a request without blocking. [onEncoded] receives the objects among the arguments that have a `toJson`.
  Future<Object?> send(String method, [Fields arguments = const {}, void Function(List<Object>)? onEncoded]) {
    try {
      final request = _encode(arguments);
      onEncoded?.call(request.converted);
      return _outcomeOf(_library.send(_handle, newId(), method, request.bytes));
    } on Object catch (error, trace) {
      return Future.error(error, trace);
    }
  }

  /// Makes a request, and blocks only until its arguments are checked. Throws at once if they are invalid.
  Future<Object?> sendChecked(String method, Fields arguments) {
    final request = _encode(arguments);
    return _outcomeOf(_library.watch(_handle, newId(), method, request.bytes));
  }

  /// Makes a request whose answer nobody awaits, and logs its failure. It does nothing on a closed queue.
  void post(String method, Fields arguments) {
    if (isClosed) {
      return;
    }
    final answer = _library.send(_handle, newId(), method, _encode(arguments).bytes);
    // A full queue still accepts a blocking call. A lost signal or rollback would stall an observer or all writes.
    logFailure(method, answer.status == Status.error ? Future.sync(() => call(method, arguments)) : _outcomeOf(answer));
  }

  /// Starts a watch, and returns its id. Throws if its arguments are invalid.
  int watch(String method, Fields arguments, Watcher watcher) {
    final request = _encode(arguments);
    final id = _unlessFailed(_library.watch(_handle, newId(), method, request.bytes)).id;
    _watchers[id] = watcher;
    return id;
  }

  /// Ends a watch, whose watcher hears nothing more.
  void cancel(int id) {
    if (_watchers.remove(id) != null) {
      _library.cancel(_handle, id);
    }
  }

  /// Ends the watches, and closes the queue once the requests in flight have their outcome. Idempotent.
  Future<void> close() {
    if (_closing case final closing?) {
      return closing.future;
    }
    final closing = _closing = Completer();
    final watchers = _watchers.values.toList();
    _watchers.clear();
    for (final watcher in watchers) {
      watcher.onEnd(null);
    }
    _onRequestsChanged();
    return closing.future;
  }

  CborWriter _encode(Fields arguments) {
    if (isClosed) {
      throw const DittoClosedException();
    }
    final code = arguments.containsKey('query') ? 'query/arguments-invalid' : 'validation/invalid';
    return encodeValue(arguments, code);
  }

  static Message _unlessFailed(Message message) =>
      message.status == Status.error ? throw exceptionOf(message.value) : message;

  Future<Object?> _outcomeOf(Message answer) {
    if (_unlessFailed(answer).status == Status.reply) {
      // A loop of reads by id would otherwise consist of microtasks, and starve timers and frames.
      return ++_immediateAnswers % _batchSize == 0 ? Future(() => answer.value) : Future.value(answer.value);
    }
    final outcome = Completer<Object?>();
    _requests[answer.id] = outcome;
    _onRequestsChanged();
    return outcome.future;
  }

  void _onRequestsChanged() {
    final closing = _closing;
    if (closing != null && _requests.isEmpty) {
      _library.queueCloser.detach(this);
      _library.closeQueue(_handle);
      _port.close();
      closing.complete();
    } else if (!_keepsIsolateAlive) {
      _port.keepIsolateAlive = _requests.isNotEmpty;
    }
  }

  void _awaitMessage() {
    final hasEnded = _closing?.isCompleted ?? false;
    if (!hasEnded && !_library.postNext(_handle, _port.sendPort)) {
      // The system has no thread left, so this queue polls until it gets one.
      Zone.root.createTimer(_retryDelay, () => _dispatchFrom(_library.poll(_handle)));
    }
  }

  void _onPosted(List<Object?> posted) => _dispatchFrom(Library.messageOf(posted));

  void _dispatchFrom(Message first) {
    try {
      var goesOn = _dispatch(first);
      for (var count = 1; goesOn && count < _batchSize; count++) {
        goesOn = _dispatch(_library.poll(_handle));
      }
    } finally {
      _awaitMessage();
    }
  }

  /// Returns false if there was no message.
  bool _dispatch(Message message) {
    final (:id, :status, :value) = message;
    if (status == Status.pending || status == Status.closed) {
      return false;
    }
    if (status == Status.event) {
      _watchers[id]?.onEvent(value);
    } else if (_requests.remove(id) case final outcome?) {
      status == Status.reply ? outcome.complete(value) : outcome.completeError(exceptionOf(value));
      _onRequestsChanged();
    } else if (_watchers.remove(id) case final watcher?) {
      final error = status == Status.error ? exceptionOf(value) : null;
      watcher.onEnd(error is DittoClosedException ? null : error);
    }
    return true;
  }
}

/// Writes an error to the log, or to the console if the log cannot take it.
void logError(String message) {
  final written = Queue.process.send('log.write', {'level': 'Error', 'message': wellFormed(message)});
  unawaited(written.then((_) {}, onError: (Object _) => Zone.current.print(message)));
}

/// Logs the failure of a request that nobody awaits, unless the cause is that its database has closed.
void logFailure(String subject, Future<void> request) => unawaited(
  request.then(
    (_) {},
    onError: (Object error) => error is DittoClosedException ? null : logError('$subject has failed: $error'),
  ),
);
