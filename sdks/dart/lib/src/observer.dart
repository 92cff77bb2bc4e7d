part of '../ibid.dart';

/// Something that goes on until it is cancelled or its database closes.
abstract base class DittoObserver {
  DittoObserver._(this._queue, this._method, Fields arguments) {
    _id = _queue.watch(_method, arguments, _watcher);
  }

  final Queue _queue;
  final String _method;
  final Zone _zone = Zone.current;
  late int _id;
  bool _isCancelled = false;

  /// Whether this has ended.
  bool get isCancelled => _isCancelled;

  /// Ends this, so that its callback is not called again. Idempotent.
  void cancel() {
    if (!_isCancelled) {
      _queue.cancel(_id);
      _end(null);
    }
  }

  /// The same as [cancel].
  void stop() => cancel();

  Watcher get _watcher =>
      (onEvent: _zone.bindUnaryCallbackGuarded(_onEvent), onEnd: _zone.bindUnaryCallbackGuarded(_end));

  /// Replaces the watch by a new one, which begins with the present state.
  void _restart(Fields arguments) {
    _queue.cancel(_id);
    try {
      _id = _queue.watch(_method, arguments, _watcher);
    } on DittoException catch (error) {
      _end(error is DittoClosedException ? null : error);
    }
  }

  void _onEvent(Object? event);

  /// Runs once. Only a failure has an error.
  void _onEnd(DittoException? error) {
    if (error != null) {
      logError('The watch $_method has ended: $error');
    }
  }

  void _end(DittoException? error) {
    if (!_isCancelled) {
      _isCancelled = true;
      _onEnd(error);
    }
  }

  Future<void> _callApp(FutureOr<void> Function() callback) async {
    try {
      await callback();
    } on Object catch (error, trace) {
      logError('The callback for $_method has failed: $error\n$trace');
    }
  }
}

/// Passes each event to a callback.
final class _EventObserver extends DittoObserver {
  _EventObserver(super.queue, super.method, super.arguments, this._callback) : super._();

  final FutureOr<void> Function(Fields event) _callback;

  @override
  void _onEvent(Object? event) => unawaited(_callApp(() => _callback(event! as Fields)));
}

/// A listener of [StateObserver.changes].
final class _Listener<T> {
  _Listener(this.controller);

  final MultiStreamController<T> controller;

  /// The last value that it has received.
  T? last;

  /// The number of its starts and resumptions that still wait for the present value.
  int waits = 0;

  bool get isReady => waits == 0 && !controller.isPaused;
}

/// An observer of a state, such as the result of a query, in which each value replaces the one before.
abstract base class StateObserver<T extends Object> extends DittoObserver {
  StateObserver._(super.queue, super.method, super.arguments) : super._();

  final Set<_Listener<T>> _listeners = {};
  T? _latest;

  /// The present value, and then each new one. The stream ends when the observer does.
  ///
  /// It may have several listeners. One that pauses, as `await for` does, skips to the present value when it resumes.
  late final Stream<T> changes = Stream.multi((controller) {
    if (isCancelled) {
      controller.closeSync();
      return;
    }
    final listener = _Listener(controller);
    _listeners.add(listener);
    controller
      ..onResume = (() => unawaited(_admit(listener)))
      ..onCancel = () => _listeners.remove(listener);
    unawaited(_admit(listener));
  });

  Future<void> _admit(_Listener<T> listener) async {
    if (isCancelled) {
      return;
    }
    final isNew = listener.last == null;
    listener.waits++;
    await (isNew || !identical(listener.last, _latest) ? _catchUp(isNew: isNew) : null);
    listener.waits--;
    _serve(listener);
  }

  /// Completes when [_latest] is the present value, for a listener that is new or has missed a value.
  Future<void> _catchUp({required bool isNew});

  void _publish(T value) {
    _latest = value;
    _listeners.toList().forEach(_serve);
  }

  void _serve(_Listener<T> listener) {
    final latest = _latest;
    if (latest == null || !listener.isReady || !_listeners.contains(listener)) {
      return;
    }
    if (!identical(listener.last, latest)) {
      listener.last = latest;
      listener.controller.addSync(latest); // so that a listener which pauses for this value has paused afterwards
    }
    if (listener.isReady && _listeners.contains(listener)) {
      _onDemand();
    }
  }

  /// Runs when a listener has the latest value, and waits for another.
  void _onDemand() {}

  void _report(DittoException error) {
    logError('The watch $_method has failed: $error');
    for (final listener in _listeners) {
      listener.controller.addError(error);
    }
  }

  @override
  void _onEnd(DittoException? error) {
    if (error != null) {
      _report(error);
    }
    for (final listener in _listeners.toList()) {
      unawaited(listener.controller.close());
    }
    _listeners.clear();
    _latest = null;
  }
}

/// Observes a state that each event describes wholly.
final class _ValueObserver<E extends Object, T extends Object> extends StateObserver<T> {
  _ValueObserver(Queue queue, String method, this._decode, this._onChange) : super._(queue, method, const {});

  final T Function(E event) _decode;
  final void Function(T value)? _onChange;

  /// The library sends each change unasked. The answer to any request follows the events that are on their way.
  @override
  Future<void> _catchUp({required bool isNew}) {
    final answered = _queue.send('sync.isActive');
    logFailure('Catching up with $_method', answered);
    return answered.then((_) {}, onError: (_) {});
  }

  @override
  void _onEvent(Object? event) {
    final value = _decode(event! as E);
    unawaited(_callApp(() => _onChange?.call(value)));
    _publish(value);
  }
}
