part of '../ibid.dart';

/// The documents and attachments on this device.
///
/// An argument is stored as [jsonEncode] would write it, with its `toJson`. It may also be a [Uint8List], a [BigInt],
/// any [Iterable], or a [DateTime], which becomes ISO 8601 text in UTC, with milliseconds.
final class Store {
  Store._(this._queue);

  final Queue _queue;
  final Set<StoreObserver> _observers = {};
  final Set<AttachmentFetcher> _fetchers = {};

  /// The transactions whose callbacks are running. The zone of a writer's callback has it under this store as the key.
  final Set<Transaction> _transactions = {};

  /// The observers that have not ended.
  Set<StoreObserver> get observers => Set.unmodifiable(_observers);

  /// The fetches that have not ended.
  Set<AttachmentFetcher> get attachmentFetchers => Set.unmodifiable(_fetchers);

  bool get _isNested => _transactions.isNotEmpty && _transactions.contains(Zone.current[this]);

  Fields _statement(String query, Map<String, dynamic>? arguments) => {
    'query': query,
    'args': arguments,
    if (_isNested) 'isNested': true,
  };

  /// Runs a DQL statement. A write is durable once this completes.
  ///
  /// Statements take effect in the order of their calls, even if they are not awaited.
  Future<QueryResult> execute(String query, {Map<String, dynamic>? arguments}) {
    final pins = _RetainedPins();
    final result = _queue.send('store.execute', _statement(query, arguments), pins.retain).then(QueryResult._of);
    return pins.isEmpty ? result : result.whenComplete(pins.release);
  }

  /// Delivers the result of a query to [onChange] and [StoreObserver.changes], and a new one after each change.
  ///
  /// The next result comes once [onChange] has completed, and includes all changes until then. Throws if the query is
  /// invalid.
  StoreObserver registerObserver(
    String query, {
    Map<String, dynamic>? arguments,
    FutureOr<void> Function(QueryResult result)? onChange,
  }) => StoreObserver._(
    this,
    query,
    arguments,
    onChange == null ? null : (result, _) => onChange(result),
    isManual: false,
  );

  /// The same as [registerObserver].
  StoreObserver registerObserverV2(
    String query, {
    Map<String, dynamic>? arguments,
    FutureOr<void> Function(QueryResult result)? onChange,
  }) => registerObserver(query, arguments: arguments, onChange: onChange);

  /// Observes a query as [registerObserver] does, but holds back each further result until `signalNext` is called.
  StoreObserver registerObserverWithSignalNext(
    String query, {
    Map<String, dynamic>? arguments,
    FutureOr<void> Function(QueryResult result, void Function() signalNext)? onChange,
  }) => StoreObserver._(this, query, arguments, onChange, isManual: true);

  /// Runs [callback] in a transaction, and returns its value once the commit is durable.
  ///
  /// An error or the value [TransactionCompletionAction.rollback] undoes the transaction. Other writes wait for it
  /// unless it is read-only. So a write through this store that the callback awaits fails with `query/execution`.
  /// [hint] names a slow transaction in the log.
  Future<T> transaction<T>(
    FutureOr<T> Function(Transaction transaction) callback, {
    bool isReadOnly = false,
    String? hint,
  }) async {
    final number = await _queue.send('transaction.begin', {
      'isReadOnly': isReadOnly,
      'hint': hint,
      'isNested': _isNested,
    });
    final transaction = Transaction._(_queue, number! as int, hint, isReadOnly: isReadOnly);
    if (_queue.isClosed) {
      transaction._rollBack();
      throw const DittoClosedException();
    }
    _transactions.add(transaction);
    try {
      final value = await runZoned(() => callback(transaction), zoneValues: {if (!isReadOnly) this: transaction});
      if (value != TransactionCompletionAction.rollback) {
        await transaction._watch.requireObserved();
      }
      _transactions.remove(transaction);
      value == TransactionCompletionAction.rollback ? transaction._rollBack() : await transaction._commit();
      return value;
    } on Object {
      _transactions.remove(transaction);
      transaction._rollBack();
      rethrow;
    } finally {
      transaction._pins.release();
      transaction._watch.close();
    }
  }

  void _rollBackAll() {
    for (final transaction in _transactions) {
      transaction._rollBack();
    }
  }

  /// Stores the data of an attachment, from the path of a file or from a [Uint8List].
  ///
  /// Pass the attachment as an argument of a statement to put it into a document.
  Future<Attachment> newAttachment(Object pathOrData, [Map<String, String>? metadata]) async {
    final pin = _Pin(_queue);
    try {
      final token = await _queue.send('attachments.create', {
        'handle': pin.handle,
        pathOrData is String ? 'path' : 'bytes': pathOrData,
        'metadata': metadata,
      });
      return Attachment._(pin, token! as Fields);
    } on Object {
      pin.release();
      rethrow;
    }
  }

  /// Gets the data for a token of a row, from this device or from other peers, however long the device is offline.
  AttachmentFetcher fetchAttachment(
    Map<String, dynamic> token, [
    FutureOr<void> Function(AttachmentFetchEvent event)? onFetchEvent,
  ]) => AttachmentFetcher._(this, _Pin(_queue), token, onFetchEvent);
}
