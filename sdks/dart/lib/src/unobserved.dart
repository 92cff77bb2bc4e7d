/// Finds the failures of a transaction's statements that no code has observed.
library;

import 'dart:async';

/// Tracks the futures of one transaction's statements, and those that are derived from them.
///
/// An error zone would find more, but a callback in it could not await a future that fails outside of it.
final class FailureWatch {
  /// The futures that have failed, and have no listener.
  final Map<Future<void>, AsyncError> _unobserved = {};
  final Set<Future<void>> _inFlight = {};

  /// Whether a statement has failed since the listeners last had time to run.
  bool _hasNewFailure = false;
  bool _isClosed = false;

  /// Returns the future of a statement for the application.
  Future<T> track<T>(Future<T> statement) {
    late final Future<void> ended;
    ended = statement.then<void>(
      (_) => _inFlight.remove(ended),
      onError: (Object _) {
        _inFlight.remove(ended);
        _hasNewFailure = true;
      },
    );
    _inFlight.add(ended);
    return _TrackedFuture(this, statement);
  }

  /// Waits for the statements in flight and for those that their listeners start. Throws the first unobserved failure.
  Future<void> requireObserved() async {
    while (_inFlight.isNotEmpty || _hasNewFailure) {
      await Future.wait(_inFlight.toList());
      _hasNewFailure = false;
      await Future<void>.delayed(Duration.zero);
    }
    if (_unobserved.values.firstOrNull case final first?) {
      _unobserved.clear();
      Error.throwWithStackTrace(first.error, first.stackTrace);
    }
  }

  /// Leaves the remaining and all later failures to the zone, as uncaught errors.
  void close() {
    _isClosed = true;
    for (final failure in _unobserved.values) {
      Zone.current.handleUncaughtError(failure.error, failure.stackTrace);
    }
    _unobserved.clear();
  }
}

final class _TrackedFuture<T> implements Future<T> {
  _TrackedFuture(this._watch, this._source) {
    unawaited(_source.then<void>((_) {}, onError: _onError));
  }

  final FailureWatch _watch;
  final Future<T> _source;
  bool _hasListener = false;

  void _onError(Object error, StackTrace trace) {
    if (_hasListener) {
      return;
    }
    if (_watch._isClosed) {
      Error.throwWithStackTrace(error, trace);
    }
    _watch._unobserved[this] = AsyncError(error, trace);
  }

  Future<T> _listen() {
    _hasListener = true;
    if (_watch._unobserved.remove(this) != null) {
      _watch._hasNewFailure = true; // it may pass on to a future that has no listener either
    }
    return _source;
  }

  @override
  Future<R> then<R>(FutureOr<R> Function(T value) onValue, {Function? onError}) =>
      _TrackedFuture(_watch, _listen().then(onValue, onError: onError));

  @override
  Future<T> catchError(Function onError, {bool Function(Object error)? test}) =>
      _TrackedFuture(_watch, _listen().catchError(onError, test: test));

  @override
  Future<T> whenComplete(FutureOr<void> Function() action) => _TrackedFuture(_watch, _listen().whenComplete(action));

  @override
  Future<T> timeout(Duration timeLimit, {FutureOr<T> Function()? onTimeout}) =>
      _TrackedFuture(_watch, _listen().timeout(timeLimit, onTimeout: onTimeout));

  @override
  Stream<T> asStream() => _listen().asStream();
}
