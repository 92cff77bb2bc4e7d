/// Runs the commands of the shared scenarios through the public API. The protocol is in sdks/scenarios/README.md.
library;

import 'dart:async';
import 'dart:convert';
import 'dart:io';
import 'dart:typed_data';

import 'package:ibid/ibid.dart';

typedef _Command = Map<String, Object?>;

/// What each command has created, by its id.
final Map<Object?, Object> _created = {};

/// A store whose [Ditto] the driver does not keep. It can still close that while the SDK keeps it.
typedef _KeptStore = ({Store store, WeakReference<Ditto> ditto});

/// The failure with which a scenario ends a transaction.
final class _AppFailure implements Exception {}

Future<void> main() async {
  await for (final line in stdin.transform(utf8.decoder).transform(const LineSplitter())) {
    unawaited(_answer(jsonDecode(line) as _Command));
  }
  await _created.values.map(_dittoIn).nonNulls.map((ditto) => ditto.close()).wait;
}

Ditto? _dittoIn(Object? created) => switch (created) {
  Ditto() => created,
  _KeptStore() => created.ditto.target,
  _ => null,
};

extension on _Command {
  T get<T>(String name) => this[name] as T;

  SyncSubscriptionOptions? get subscriptionOptions => switch (this['priority']) {
    final String name => SyncSubscriptionOptions(priority: SyncSubscriptionPriority.values.byName(name.toLowerCase())),
    _ => null,
  };

  Ditto get ditto => _dittoIn(_created[this['db']])!;

  Store get store => switch (_created[this['db']]) {
    _KeptStore(:final store) => store,
    _ => ditto.store,
  };

  Object get target => _created[this['target']]!;

  String get query => get('query');

  Map<String, dynamic> get arguments => _fromNotation(this['args'])! as Map<String, dynamic>;

  void keep(Object created) => _created[this['id']] = created;

  void write(String kind, Object? value) => stdout.add(utf8.encode('${jsonEncode({'id': this['id'], kind: value})}\n'));

  void emit(Object? event) => write('event', event);
}

Future<void> _answer(_Command command, [Transaction? transaction]) async {
  try {
    command.write('ok', await _run(command, transaction));
  } on DittoException catch (error) {
    command.write('error', {'code': error.code, 'message': error.message});
  } on Object catch (error, trace) {
    command.write('error', {'code': error is _AppFailure ? 'app' : 'driver', 'message': '$error\n$trace'});
  }
}

Future<Object?> _run(_Command command, Transaction? transaction) async {
  switch (command['op']) {
    case 'open':
      await _open(command);
    case 'close':
      await command.ditto.close();
    case 'execute':
      return _describe(await _execute(command, transaction));
    case 'resave':
      final store = command.store;
      final document = (await store.execute(command.query)).items.first.value;
      return _describe(await store.execute(command.get('statement'), arguments: {'doc': document}));
    case 'transaction':
      await _transact(command);
    case 'executeLate':
      return _describe(await (command.target as Transaction).execute(command.query));
    case 'keepOnlyStore':
      _created[command['db']] = (store: command.store, ditto: WeakReference(command.ditto));
      _collectGarbage();
    case 'stream':
      command.keep(command.store.registerObserver(command.query).changes);
    case 'listen':
      _listen(command);
    case 'wait':
      final signal = Completer<void>();
      command
        ..keep(signal)
        ..emit(null);
      await signal.future;
    case 'observe':
      _observe(command);
    case 'observeOnce':
      return _rowsOf(await _observeOnce(command));
    case 'signal':
      switch (command.target) {
        case final StoreObserver observer:
          observer.signalNext();
        case final StreamSubscription<QueryResult> listener:
          listener.resume();
        case final signal:
          (signal as Completer<void>).complete();
      }
    case 'cancel':
      final target = command.target;
      target is StreamSubscription<QueryResult> ? await target.cancel() : (target as DittoObserver).cancel();
    case 'subscribe':
      command.keep(
        command.ditto.sync.registerSubscription(
          command.query,
          arguments: command.arguments,
          options: command.subscriptionOptions,
        ),
      );
    case 'transports':
      _configureTransports(command);
    case 'sync':
      command.get<bool>('active') ? command.ditto.sync.start() : command.ditto.sync.stop();
    case 'awaitComplete':
      await command.ditto.sync.whenSubscriptionsComplete();
    case 'awaitSynced':
      await command.ditto.sync.whenSynced(command.get('commit'));
    case 'login':
      final response = await command.ditto.auth.login(token: command.get('token'), provider: command.get('provider'));
      return response.exception == null ? {'clientInfo': response.clientInfo} : throw response.exception!;
    case 'onExpiration':
      await _handleExpiration(command);
    case 'logout':
      await command.ditto.auth.logout();
    case 'remember':
      await command.ditto.auth.remember(command.get('secret'));
    case 'lock':
      await command.ditto.auth.lock();
    case 'switchTo':
      await command.ditto.auth.switchTo(command.get('user'), command.get('secret'));
    case 'remembered':
      return {'users': await command.ditto.auth.rememberedUsers()};
    case 'status':
      final ditto = command.ditto;
      final hasServer = ditto.config.connect is DittoConfigConnectServer;
      return {'userID': hasServer ? ditto.auth.status.userID : null, 'isSyncActive': ditto.sync.isActive};
    case 'attach':
      final metadata = AttachmentMetadata(command.get<_Command>('metadata').cast());
      final attachment = await command.store.newAttachment(command.get<String>('path'), metadata);
      command.keep(attachment);
      return {'id': attachment.id, 'len': attachment.len};
    case 'fetch':
      await _fetch(command);
    case 'describe':
      command.ditto
        ..deviceName = command.get('name')
        ..presence.peerMetadata = command.get('metadata');
    case 'presence':
      command.keep(command.ditto.presence.observe((graph) => command.emit(_describeGraph(graph))));
    case 'repeat':
      final repeated = command.get<_Command>('command');
      for (var left = command.get<int>('times'); left > 0; left--) {
        await (repeated['op'] == 'execute' ? _execute(repeated, null) : _observeOnce(repeated));
      }
    default:
      throw UnsupportedError('The command ${command['op']} is unknown');
  }
  return null;
}

Future<void> _open(_Command command) async {
  final url = command.get<String?>('url');
  final key = command.get<String?>('encryptionKey');
  final ditto = await Ditto.open(
    DittoConfig(
      databaseID: command.get('databaseID'),
      persistenceDirectory: command.get('directory'),
      encryptionKey: key == null ? null : _fromHex(key),
      connect: url == null
          ? DittoConfigConnectSmallPeersOnly(privateKey: command.get('privateKey'))
          : DittoConfigConnectServer(url: url, serverCaFile: command.get('caFile')),
    ),
  );
  command.keep(ditto);
  ditto.updateTransportConfig((config) => config.setAllPeerToPeerEnabled(false));
}

Future<QueryResult> _execute(_Command command, Transaction? transaction) => command['inTransaction'] == true
    ? transaction!.execute(command.query, arguments: command.arguments)
    : command.store.execute(command.query, arguments: command.arguments);

Future<void> _transact(_Command command) =>
    command.store.transaction<TransactionCompletionAction>(isReadOnly: command.get('readOnly'), (transaction) async {
      command.keep(transaction);
      for (final step in command.get<List<Object?>>('steps').cast<_Command>()) {
        await _answer(step, transaction);
      }
      final end = command.get<String>('end');
      return end == 'throw' ? throw _AppFailure() : TransactionCompletionAction.values.byName(end);
    });

/// Dart has no call for this, so it allocates until an unreachable object has gone.
void _collectGarbage() {
  final canary = WeakReference(Object());
  for (var garbage = <Object>[]; canary.target != null; garbage = [garbage.length, List.filled(1 << 10, null)]) {}
}

void _listen(_Command command) {
  final listener = (command.target as Stream<QueryResult>).listen(null);
  command.keep(listener);
  listener.onData((result) {
    listener.pause();
    command.emit(_rowsOf(result));
  });
}

void _observe(_Command command) {
  final store = command.store;
  void report(QueryResult result, [void Function()? _]) => command.emit(_rowsOf(result));
  command.keep(
    command.get<bool>('manual')
        ? store.registerObserverWithSignalNext(command.query, arguments: command.arguments, onChange: report)
        : store.registerObserver(command.query, arguments: command.arguments, onChange: report),
  );
}

Future<QueryResult> _observeOnce(_Command command) {
  final observer = command.store.registerObserver(command.query, arguments: command.arguments);
  return observer.changes.first.whenComplete(observer.cancel);
}

void _configureTransports(_Command command) => command.ditto.updateTransportConfig((config) {
  final port = command.get<int?>('listen');
  config.peerToPeer.lan.isEnabled = command.get('lan');
  config.connect.tcpServers = command.get<List<Object?>>('connect').cast();
  config.listen.tcp
    ..isEnabled = port != null
    ..interfaceIP = '127.0.0.1'
    ..port = port ?? config.listen.tcp.port;
});

Future<void> _handleExpiration(_Command command) {
  final tokens = command.get<List<Object?>>('tokens').cast<String>();
  return command.ditto.auth.setExpirationHandler((ditto, left) async {
    final token = tokens.length > 1 ? tokens.removeAt(0) : tokens.firstOrNull;
    final response = token == null ? null : await ditto.auth.login(token: token, provider: command.get('provider'));
    command.emit({'secondsLeft': left.inMilliseconds / 1000, 'error': response?.exception?.code});
  });
}

Future<void> _fetch(_Command command) async {
  final store = command.store;
  final token = (await store.execute(command.query)).items.first.value[command['field']] as Map<String, dynamic>;
  void fail(DittoException error) => command.emit({'type': 'failed', 'code': error.code});
  final fetcher = store.fetchAttachment(token, (event) async {
    switch (event) {
      case AttachmentFetchEventProgress():
        command.emit({'type': 'progress', 'downloaded': event.downloadedBytes, 'total': event.totalBytes});
      case AttachmentFetchEventDeleted():
        command.emit({'type': 'deleted'});
      case AttachmentFetchEventCompleted(:final attachment):
        try {
          await attachment.copyToPath(command.get('path'));
          command.emit({'type': 'completed', 'metadata': attachment.metadata});
        } on DittoException catch (error) {
          fail(error);
        }
    }
  });
  command.keep(fetcher);
  unawaited(fetcher.attachment.then<void>((_) {}).onError<DittoException>((error, _) => fail(error)));
}

Object _describeGraph(PresenceGraph graph) {
  Object describe(Peer peer) => {
    'key': peer.peerKey,
    'name': peer.deviceName,
    'metadata': peer.peerMetadata,
    'isConnectedToServer': peer.isConnectedToDittoServer,
  };
  return {'local': describe(graph.localPeer), 'remote': graph.remotePeers.map(describe).toList()};
}

Map<String, Object?> _rowsOf(QueryResult result) => {
  'rows': [for (final item in result.items) _toNotation(item.value)],
};

Object _describe(QueryResult result) => {
  ..._rowsOf(result),
  'json': [for (final item in result.items) item.jsonString],
  'ids': _toNotation(result.mutatedDocumentIDs()),
  'commit': result.commitID,
};

Object? _fromNotation(Object? value) => switch (value) {
  {r'$int': final String digits} => int.parse(digits),
  {r'$float': final String hex} => ByteData.sublistView(_fromHex(hex)).getFloat64(0),
  {r'$bytes': final String hex} => _fromHex(hex),
  {r'$wide': final String digits} => BigInt.parse(digits),
  {r'$instant': final String micros} => DateTime.fromMicrosecondsSinceEpoch(int.parse(micros)),
  {r'$attachment': final int id} => _created[id],
  _Command() => value.map((key, item) => MapEntry(key, _fromNotation(item))),
  List<Object?>() => value.map(_fromNotation).toList(),
  _ => value,
};

Object? _toNotation(Object? value) => switch (value) {
  int() => {r'$int': '$value'},
  double() => {r'$float': _toHex((ByteData(8)..setFloat64(0, value)).buffer.asUint8List())},
  Uint8List() => {r'$bytes': _toHex(value)},
  _Command() => value.map((key, item) => MapEntry(key, _toNotation(item))),
  List<Object?>() => value.map(_toNotation).toList(),
  _ => value,
};

Uint8List _fromHex(String hex) =>
    Uint8List.fromList([for (var i = 0; i < hex.length; i += 2) int.parse(hex.substring(i, i + 2), radix: 16)]);

String _toHex(Uint8List bytes) => bytes.map((byte) => byte.toRadixString(16).padLeft(2, '0')).join();
