part of '../ibid.dart';

/// A value with which the callback of [Store.transaction] can decide its end. Any other value commits.
enum TransactionCompletionAction {
  /// Keeps the writes.
  commit,

  /// Discards the writes.
  rollback,
}

/// The id and the options of a transaction.
typedef TransactionInfo = ({String id, String? hint, bool isReadOnly});

/// Runs statements that see each other's writes, and take effect together or not at all.
final class Transaction {
  Transaction._(this._queue, this._number, String? hint, {required bool isReadOnly})
    : info = (id: _number.toRadixString(16), hint: hint, isReadOnly: isReadOnly);

  final Queue _queue;
  final int _number;
  final _Commit _outcome = _Commit(null);
  final _RetainedPins _pins = _RetainedPins();
  final FailureWatch _watch = FailureWatch();

  /// The id and the options.
  final TransactionInfo info;

  /// Runs a statement. One that fails changes nothing. If its future has no listener, the transaction fails too.
  Future<QueryResult> execute(String query, {Map<String, dynamic>? arguments}) =>
      _watch.track(_execute(query, arguments));

  Future<QueryResult> _execute(String query, Map<String, dynamic>? arguments) async {
    final request = {'transaction': _number, 'query': query, 'args': arguments};
    final reply = await _queue.send('transaction.execute', request, _pins.retain);
    return QueryResult._of(reply, _outcome);
  }

  Future<void> _commit() async {
    final reply = await _queue.send('transaction.commit', {'transaction': _number});
    _outcome.id = (reply! as Fields)['commit'] as int?;
  }

  void _rollBack() => _queue.post('transaction.rollback', {'transaction': _number});
}
