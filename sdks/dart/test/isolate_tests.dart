import 'dart:async';
import 'dart:io';
import 'dart:isolate';

import 'package:ibid/ibid.dart';

import 'harness.dart';

/// Opens the database in a folder, and reports once it holds the write lock. Messages keep arriving afterwards.
Future<void> openAndStayBusy((String, SendPort) order) async {
  final (folder, ready) = order;
  final ditto = await Ditto.open(DittoConfig(databaseID: 'shop', persistenceDirectory: folder));
  await ditto.insert((await ditto.ids()).length);
  DittoLogger.customLogCallback = (_, _) {};
  ditto.store.registerObserver(allCars);
  await ditto.store.transaction((transaction) async {
    await transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'uncommitted'})");
    ready.send(null);
    while (true) {
      await [for (var i = 0; i < 4; i++) transaction.execute(allCars)].wait;
    }
  });
}

/// Inserts a car as a background task does, and reports why a plain opening has failed, or else null.
Future<void> workInBackground(String folder, SendPort port) async {
  final config = DittoConfig(databaseID: 'shop', persistenceDirectory: folder);
  final refusal = await Ditto.open(config).then<String?>((ditto) => ditto.close().then((_) => null), onError: _textOf);
  final ditto = await Ditto.openShared(config);
  await ditto.insert((await ditto.ids()).length);
  await ditto.close();
  port.send(refusal);
}

String _textOf(Object error) => '$error';

Future<Object?> _runBackgroundTask() async {
  final port = ReceivePort();
  await Isolate.spawnUri(Platform.script, [pathOf('till'), 'background'], port.sendPort);
  return port.first;
}

/// Kills an isolate that has the database open, again and again, as a hot restart does.
Future<void> _restart(int times, Future<Isolate> Function(String folder, SendPort port) spawn) async {
  for (var round = 0; round < times; round++) {
    final port = ReceivePort();
    final messages = StreamIterator(port);
    final isolate = await spawn(pathOf('till'), port.sendPort);
    await messages.moveNext();
    isolate
      ..addOnExitListener(port.sendPort)
      ..kill(priority: Isolate.immediate);
    await messages.moveNext();
    await messages.cancel();
  }
  expect(await (await open()).ids(), [for (var round = 0; round < times; round++) round]);
}

Future<void> _insertFromIsolate(DittoHandle handle, int id) => Isolate.run(() async {
  final ditto = await Ditto.attach(handle);
  final written = ditto.insert(id);
  await ditto.close();
  await written;
});

Future<void> _attachAndStay((DittoHandle, SendPort) order) async {
  final ditto = await Ditto.attach(order.$1);
  await ditto.store.transaction((transaction) async {
    await transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'uncommitted'})");
    order.$2.send('attached');
    await Completer<void>().future;
  });
}

/// The tests of isolates that share a database, and of those that end.
final Tests isolateTests = {
  'a killed isolate leaves its database free, with its acknowledged writes': () =>
      _restart(10, (folder, port) => Isolate.spawn(openAndStayBusy, (folder, port))),
  'an isolate group that ends leaves its database free': () =>
      _restart(3, (folder, port) => Isolate.spawnUri(Platform.script, [folder], port)),
  'another isolate group opens the database, or attaches by its configuration': () async {
    expect(await _runBackgroundTask(), null);
    final ditto = await open();
    final seen = ditto.store.registerObserver(allCars).changes.map(idsOf).firstWhere((ids) => ids.length == 2);
    expect('${await _runBackgroundTask()}'.contains('Ditto.openShared'), true);
    expect(await seen, [0, 1]);
    await expectFailure('validation/invalid', () => Ditto.openShared(configOf().copyWith(databaseID: 'other')));
  },
  'a shared database stays open until its last user leaves': () async {
    final [first, second] = await [Ditto.openShared(configOf()), Ditto.openShared(configOf())].wait;
    await first.close();
    await second.insert('a');
    await second.close();
    expect(await (await open()).ids(), ['a']);
  },
  'many isolates write to one database, and its observer sees them': () async {
    final ditto = await open();
    final observer = ditto.store.registerObserver(allCars);
    await [for (var id = 0; id < 20; id++) _insertFromIsolate(ditto.handle, id)].wait;
    await observer.changes.firstWhere((result) => result.items.length == 20);
  },
  'an attached isolate that is killed releases the write lock, and one whose database closes ends': () async {
    final ditto = await open();
    final port = ReceivePort();
    final messages = StreamIterator(port);
    Future<void> expectMessage(Object? expected) async {
      await messages.moveNext();
      expect(messages.current, expected);
    }

    final killed = await Isolate.spawn(_attachAndStay, (ditto.handle, port.sendPort));
    await expectMessage('attached');
    final waiting = ditto.insert('a');
    killed.kill(priority: Isolate.immediate);
    await waiting;
    expect(await ditto.ids(), ['a']);

    await Isolate.spawn(_attachAndStay, (ditto.handle, port.sendPort), onExit: port.sendPort);
    await expectMessage('attached');
    await ditto.close();
    await expectMessage(null);
    await messages.cancel();
    await expectFailure('store/closed', () => Ditto.attach(ditto.handle));
  },
  'leaving a database rolls back the transaction for which a write is waiting': () async {
    final ditto = await open();
    final guest = await Ditto.attach(ditto.handle);
    final (hasBegun, mayEnd) = (Completer<void>(), Completer<void>());
    final transaction = guest.store.transaction((transaction) async {
      await transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'uncommitted'})");
      hasBegun.complete();
      await mayEnd.future;
    });
    await hasBegun.future;
    await (guest.insert('a'), guest.close()).wait;
    mayEnd.complete();
    await expectFailure('store/closed', () => transaction);
    expect(await ditto.ids(), ['a']);
  },
};
