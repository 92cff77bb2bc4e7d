part of '../ibid.dart';

/// Decides whether this device syncs, and which documents it asks for.
final class Sync {
  Sync._(this._queue, this._settings);

  final Queue _queue;
  final Settings _settings;
  final Set<SyncSubscription> _subscriptions = {};

  /// Whether sync has been started.
  bool get isActive => _settings.get('sync.isActive');

  /// The subscriptions of this isolate that have not been cancelled.
  Set<SyncSubscription> get subscriptions => Set.unmodifiable(_subscriptions);

  /// Opens the ports, and then connects in the background. Idempotent.
  ///
  /// Throws if a port is busy, an address is invalid, or a database with a server has no expiration handler. While a
  /// logout, a [stop] or a change of [SmallPeerInfo] is in flight, sync starts after that, and the error is logged.
  void start() => _settings.set('sync.start', const {}, effects: {'sync.isActive': true});

  /// Ends all connections, in the background. The database stays usable.
  void stop() => logFailure('sync.stop', _settings.save('sync.stop', const {}, effects: {'sync.isActive': false}));

  /// Ends every backoff and restarts discovery. Call it when the network has changed.
  void reconnect() => _settings.set('sync.reconnect', const {});

  /// Asks other peers for the documents that a query selects. Throws if the query is invalid.
  SyncSubscription registerSubscription(
    String query, {
    Map<String, dynamic>? arguments,
    SyncSubscriptionOptions? options,
  }) => SyncSubscription._(this, query, arguments, options?.priority);

  /// Completes once this device has all that its subscriptions select of what its remote peers had at connection.
  Future<void> whenSubscriptionsComplete() async => _Arrival(_queue, 'sync.completion', {})._outcome.future;

  /// Completes once a server, or else the peer with [peerKey], has stored a [QueryResult.commitID].
  Future<void> whenSynced(int commitID, {String? peerKey}) async =>
      _Arrival(_queue, 'sync.arrival', {'commit': commitID, 'peerKey': peerKey})._outcome.future;

  /// Reports whether the server or another configured address is connected, and then each change.
  StateObserver<ConnectionStatus> observeConnection([void Function(ConnectionStatus status)? onChange]) =>
      _ValueObserver(
        _queue,
        'sync.connection',
        (Object state) => (isConnected: state == true, failure: state is String ? state : null),
        onChange,
      );
}

/// Whether a configured address is connected, and otherwise why the last attempt has failed, if it has.
typedef ConnectionStatus = ({bool isConnected, String? failure});

/// How urgently a device wants the first transfer of a subscription.
///
/// Later changes arrive in one order for all priorities.
enum SyncSubscriptionPriority {
  /// For the few documents without which the user cannot begin.
  high,

  /// The default.
  normal,

  /// For documents that can wait for those of the default priority.
  low,

  /// For large collections that can wait for all others.
  bulk,
}

/// The options of [Sync.registerSubscription].
final class SyncSubscriptionOptions {
  /// Creates options with a priority.
  const SyncSubscriptionOptions({this.priority = SyncSubscriptionPriority.normal});

  /// Remote peers complete the more urgent subscriptions first.
  final SyncSubscriptionPriority priority;
}

/// A request for documents, which lasts until it is cancelled. The documents that have arrived then stay.
final class SyncSubscription extends DittoObserver {
  SyncSubscription._(this._sync, this.queryString, Map<String, dynamic>? arguments, SyncSubscriptionPriority? priority)
    : queryArguments = Map.unmodifiable(arguments ?? const {}),
      super._(_sync._queue, 'sync.subscribe', {'query': queryString, 'args': arguments, 'priority': priority?.name}) {
    _sync._subscriptions.add(this);
  }

  final Sync _sync;

  /// The query that selects the documents.
  final String queryString;

  /// The arguments of the query.
  final Map<String, dynamic> queryArguments;

  @override
  void _onEvent(Object? event) {}

  @override
  void _onEnd(DittoException? error) {
    super._onEnd(error);
    _sync._subscriptions.remove(this);
  }
}

final class _Arrival extends DittoObserver {
  _Arrival(super.queue, super.method, super.arguments) : super._();

  final Completer<void> _outcome = Completer();

  @override
  void _onEvent(Object? event) {
    if (event == true) {
      _outcome.complete();
      cancel();
    }
  }

  @override
  void _onEnd(DittoException? error) {
    if (!_outcome.isCompleted) {
      _outcome.completeError(error ?? const DittoClosedException());
    }
  }
}
