import 'package:flutter/widgets.dart';
import 'package:ibid/ibid.dart';

import 'live_snapshot.dart';

/// Whether a device can sync now.
enum DittoSyncConnection {
  /// It has a link to the server, or to any peer if the database has no server.
  online,

  /// It has no link yet, and has found no obstacle.
  connecting,

  /// It has no link. [DittoSyncStatus.findings] has the reason.
  offline,

  /// The server has rejected the token.
  loginRejected,
}

/// What an app shows about sync.
final class DittoSyncStatus {
  DittoSyncStatus._(SyncReadings readings)
    : _isLinked = readings._isLinked,
      _subscriptions = readings._subscriptions.rows,
      undelivered = readings._undelivered.rows.single['total'] as int,
      refused = readings._refused.rows,
      findings = readings._findings.rows,
      userID = readings._login?.value.requireData.userID;

  final bool _isLinked;
  final Iterable<Map<String, dynamic>> _subscriptions;

  /// The number of rows in `system:undelivered`, including the refused ones.
  final int undelivered;

  /// The rows of `system:undelivered` that a connection alone will not deliver.
  final Iterable<Map<String, dynamic>> refused;

  /// The rows of `system:sync_diagnosis`, each with a `cause`, a `message` and a `remedy`.
  final Iterable<Map<String, dynamic>> findings;

  /// The user who is logged in, or null.
  final String? userID;

  /// Whether there are subscriptions, and all have received their documents. It stays true offline.
  bool get isComplete => _subscriptions.isNotEmpty && _subscriptions.every((row) => row['was_complete'] == true);

  /// Whether the device can sync now.
  DittoSyncConnection get connection {
    if (_isLinked) {
      return DittoSyncConnection.online;
    }
    if (findings.any((finding) => const {'login_rejected', 'login_revoked'}.contains(finding['cause']))) {
      return DittoSyncConnection.loginRejected;
    }
    return findings.isEmpty ? DittoSyncConnection.connecting : DittoSyncConnection.offline;
  }
}

/// The observers from which a status is derived.
final class SyncReadings {
  /// Creates the readings of a database. They start when they are first used.
  SyncReadings(this._ditto);

  final Ditto _ditto;
  late final _findings = _observe("SELECT * FROM system:sync_diagnosis WHERE cause != 'connecting'");
  late final _subscriptions = _observe('SELECT was_complete FROM system:sync_subscriptions');
  late final _undelivered = _observe('SELECT COUNT(*) AS total FROM system:undelivered');
  late final _refused = _observe("SELECT * FROM system:undelivered WHERE reason NOT IN ('waiting', 'otherUser')");
  late final _presence = LiveSnapshot(_ditto.presence.observe);
  late final _login = _hasServer ? LiveSnapshot(_ditto.auth.observeStatus) : null;
  late final List<LiveSnapshot<Object>> _all = [_findings, _subscriptions, _undelivered, _refused, _presence, ?_login];

  /// Notifies when [snapshot] may have changed.
  late final Listenable changes = Listenable.merge(_all);

  bool get _hasServer => _ditto.config.connect is DittoConfigConnectServer;

  bool get _isLinked {
    final device = _presence.value.requireData.localPeer;
    return _hasServer ? device.isConnectedToDittoServer : device.connections.isNotEmpty;
  }

  /// The status once all readings are known, or the first error. A closed database must not appear to be online.
  AsyncSnapshot<DittoSyncStatus> get snapshot {
    if (_ditto.isClosed) {
      return const AsyncSnapshot.withError(ConnectionState.done, DittoClosedException());
    }
    if (_all.map((reading) => reading.value.error).nonNulls.firstOrNull case final error?) {
      return AsyncSnapshot.withError(ConnectionState.active, error);
    }
    return _all.every((reading) => reading.value.hasData)
        ? AsyncSnapshot.withData(ConnectionState.active, DittoSyncStatus._(this))
        : const AsyncSnapshot.waiting();
  }

  LiveSnapshot<QueryResult> _observe(String query) => LiveSnapshot(() => _ditto.store.registerObserver(query));

  /// Cancels the observers.
  void dispose() {
    for (final reading in _all) {
      reading.dispose();
    }
  }
}

extension on LiveSnapshot<QueryResult> {
  Iterable<Map<String, dynamic>> get rows => value.requireData.items.map((item) => item.value);
}
