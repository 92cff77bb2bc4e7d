import 'dart:io';

import 'package:ibid/ibid.dart';

import 'harness.dart';

/// The calls that Ditto's guides on sync scopes and on the sync status show.
final Tests guideTests = {
  'a sync scope is set before the start': () async {
    final ditto = await open();
    final syncScopes = {'local_mesh_orders': 'SmallPeersOnly'};
    await ditto.store.execute(
      'ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes',
      arguments: {'syncScopes': syncScopes},
    );
    ditto.startSync();

    final shown = await ditto.store.execute('SHOW USER_COLLECTION_SYNC_SCOPES');
    expect(shown.items.single.value, {'user_collection_sync_scopes': syncScopes});
  },
  'the sync status is read and observed': () async {
    final (hub, till) = (await open(configOf('hub')), await open());
    final socket = await ServerSocket.bind(InternetAddress.loopbackIPv4, 0);
    final port = socket.port;
    await socket.close();
    hub.updateTransportConfig(
      (config) => config.listen.tcp
        ..isEnabled = true
        ..interfaceIP = '127.0.0.1'
        ..port = port,
    );
    till.updateTransportConfig((config) => config.connect.tcpServers.add('127.0.0.1:$port'));
    hub.startSync();
    till.startSync();

    final expected = '${hub.presence.graph.localPeer.peerKey}: Connected';
    var observed = '';
    // The guide omits the name of the handler, but Dart allows no optional positional parameter beside named ones.
    till.store.registerObserver(
      'SELECT * FROM system:data_sync_info',
      onChange: (result) => observed = _describePeers(result),
    );
    await until(() => observed == expected);
    expect(_describePeers(await till.store.execute('SELECT * FROM system:data_sync_info')), expected);
  },
  'a mutation has a commit id': () async {
    final ditto = await open();
    final earlier = await ditto.insert('123');
    final result = await ditto.store.execute("UPDATE cars SET color = 'blue' WHERE _id = '123'");
    expect(result.commitID! > earlier.commitID!, true);
  },
};

String _describePeers(QueryResult result) => result.items.map((item) {
  final documents = item.value['documents'] as Map<String, dynamic>;
  return '${item.value['_id']}: ${documents['sync_session_status']}';
}).join();
