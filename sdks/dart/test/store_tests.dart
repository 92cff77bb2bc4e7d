import 'dart:async';
import 'dart:io';
import 'dart:typed_data';

import 'package:ibid/ibid.dart';
import 'package:ibid/src/queue.dart';

import 'harness.dart';

/// The tests of statements, observers, transactions and attachments.
final Tests storeTests = {
  'each error code has its category': () async {
    final rows = File('../../hosts/native/error-codes.tsv').readAsLinesSync().skip(1).map((line) => line.split('\t'));
    expect(rows.isNotEmpty, true);
    for (final row in rows) {
      final error = DittoException(row[0], '');
      expect((error.code, error.category.name), (row[0], row[1].toLowerCase()));
      expect(error is DittoClosedException, row[2] == 'Closed');
    }
  },
  'requests on both sides of the reused memory arrive whole': () async {
    final store = (await open()).store;
    for (var length = 4020; length < 4100; length++) {
      final text = 'x' * length;
      final result = await store.execute('SELECT :text AS text FROM system:dual', arguments: {'text': text});
      expect(result.items.single.value['text'], text);
    }
  },
  'statements that are not awaited keep their order, and closing waits for them': () async {
    final ditto = await open();
    final writes = [for (var id = 0; id < 300; id++) ditto.insert(id)];
    expect((await ditto.store.execute('SELECT * FROM cars WHERE _id = 299')).items.length, 1);
    writes.add(ditto.insert(300));
    await ditto.close();
    await writes.wait;
    expect((await (await open()).ids()).length, 301);
  },
  'a loop of reads by id lets timers run': () async {
    final ditto = await open();
    await ditto.insert('a');
    var hasFired = false;
    Timer.run(() => hasFired = true);
    for (var reads = 0; reads < 1000 && !hasFired; reads++) {
      await ditto.store.execute("SELECT * FROM cars WHERE _id = 'a'");
    }
    expect(hasFired, true);
  },
  'a late listener gets the latest result, and a paused one skips to it without delaying others': () async {
    final ditto = await open();
    final observer = ditto.store.registerObserver(allCars);
    expect(idsOf(await observer.changes.first), <int>[]);
    final seen = <List<Object?>>[];
    final slow = observer.changes.map(idsOf).listen(seen.add);
    await until(() => seen.isNotEmpty);
    slow.pause();
    for (final id in [1, 2, 3]) {
      await ditto.insert(id);
      await observer.changes.firstWhere((result) => result.items.length == id);
    }
    slow.resume();
    await until(() => seen.length == 2);
    expect(seen.last, [1, 2, 3]);
    expect(ditto.store.observers, [observer]);
    await (slow.asFuture<void>(), ditto.close()).wait;
    expect((observer.isCancelled, ditto.store.observers.length), (true, 0));
    await slow.cancel();
  },
  'a listener begins with the present result, however late it comes': () async {
    final ditto = await open();
    final arguments = {'least': 0};
    final calls = <int>[];
    const query = 'SELECT * FROM cars WHERE _id >= :least ORDER BY _id';
    final observers = [
      ditto.store.registerObserver(query, arguments: arguments),
      ditto.store.registerObserver(query, arguments: arguments, onChange: (result) => calls.add(result.items.length)),
      ditto.store.registerObserver(query, arguments: arguments, onChange: (_) => Completer<void>().future),
    ];
    arguments['least'] = 99;
    await [for (final observer in observers) observer.changes.first].wait;
    for (var count = 1; count <= 5; count++) {
      await ditto.insert(count);
      for (final observer in [...observers, ...observers]) {
        expect((await observer.changes.first).items.length, count);
      }
    }
    await until(() => calls.last == 5);
    expect(calls, [0, 1, 2, 3, 4, 5]);
  },
  'a listener that pauses while it waits gets no result from between': () async {
    final ditto = await open();
    final seen = <int>[];
    final listener = ditto.store.registerObserver(allCars).changes.listen((result) => seen.add(result.items.length));
    final witness = ditto.store.registerObserver(allCars);
    await until(() => seen.isNotEmpty);
    listener.pause();
    for (final id in [1, 2, 3]) {
      await ditto.insert(id);
      await witness.changes.first;
    }
    listener.resume();
    await until(() => seen.length > 1);
    await ditto.insert(4);
    await until(() => seen.last == 4);
    expect(seen, [0, 3, 4]);
    await listener.cancel();
  },
  'a late listener of another state gets the present one too': () async {
    final presence = (await open()).presence;
    final observer = presence.observe();
    for (var seat = 0; seat < 3; seat++) {
      presence.peerMetadata = {'seat': seat};
      expect((await observer.changes.first).localPeer.peerMetadata, {'seat': seat});
    }
  },
  'a slow or throwing callback harms no other, and its error is logged': () async {
    final ditto = await open();
    final lines = <String>[];
    DittoLogger.customLogCallback = (_, message) => lines.add(message);
    final gate = Completer<void>();
    final slow = <int>[];
    ditto.store
      ..registerObserver(allCars, onChange: (result) => throw StateError('broken at ${result.items.length}'))
      ..registerObserver(
        allCars,
        onChange: (result) {
          slow.add(result.items.length);
          return gate.future;
        },
      );
    await until(() => slow.isNotEmpty);
    for (final id in [1, 2]) {
      await ditto.insert(id);
      await until(() => lines.any((line) => line.contains('broken at $id')));
    }
    gate.complete();
    await until(() => slow.length == 2);
    expect(slow, [0, 2]);
    DittoLogger.customLogCallback = null;
  },
  'a callback may write, and close the database': () async {
    final ditto = await open();
    final closed = Completer<void>();
    ditto.store.registerObserver(
      allCars,
      onChange: (result) async => result.items.isEmpty ? await ditto.insert('a') : closed.complete(ditto.close()),
    );
    await closed.future;
    expect(await (await open()).ids(), ['a']);
  },
  'a differ finds insertions, deletions, updates and moves': () async {
    final store = (await open()).store;
    final differ = Differ();
    Future<Diff> diff() async => differ.diff((await store.execute('SELECT * FROM cars ORDER BY n')).items);
    await store.execute("INSERT INTO cars DOCUMENTS ({'_id': 1, 'n': 1}), ({'_id': 2, 'n': 2}), ({'_id': 3, 'n': 3})");
    await store.execute("INSERT INTO cars DOCUMENTS ({'_id': 4, 'n': 4})");
    expect((await diff()).insertions, [0, 1, 2, 3]);
    await store.execute('DELETE FROM cars WHERE _id = 2');
    await store.execute('UPDATE cars SET n = 9 WHERE _id = 1');
    final second = await diff();
    expect(
      [second.insertions, second.deletions, second.updates],
      [
        <int>[],
        [1],
        [2],
      ],
    );
    expect(second.moves.contains((from: 0, to: 2)), true);

    final items = (await store.execute('SELECT * FROM cars ORDER BY n')).items;
    differ.diff(items);
    final removed = items.removeAt(1);
    expect(differ.diff(items).deletions, [1]);
    expect(differ.diff(items..insert(1, removed)).insertions, [1]);
    expect(identical(items.first, items.first), true);
  },
  'a transaction returns its value and its commit, and a write that it does not await follows it': () async {
    final ditto = await open();
    late Future<void> later;
    final written = await ditto.store.transaction(hint: 'sale', (transaction) async {
      final result = await transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'a'})");
      expect((transaction.info.hint, result.commitID), ('sale', null));
      // This write comes last, because it fails if the callback then pauses for 3 seconds.
      later = ditto.store.execute('UPDATE cars SET sold = true');
      return result;
    });
    expect(written.commitID! > 0, true);
    await later;
    expect((await ditto.store.execute(allCars)).items.single.value, {'_id': 'a', 'sold': true});
  },
  'a failure without a listener fails its transaction, and one that is caught does not': () async {
    final store = (await open()).store;
    Future<void> run(void Function(Transaction) use, {required bool waits}) => store.transaction((transaction) async {
      await transaction.execute('INSERT INTO cars DOCUMENTS ({})');
      use(transaction);
      if (waits) {
        await transaction.execute(allCars);
      }
    });
    for (final waits in [false, true]) {
      for (final drop in <void Function(Transaction)>[
        (tx) => tx.execute('SELEKT'),
        (tx) => tx.execute('SELEKT').then((_) => 1).whenComplete(() {}),
        (tx) => tx.execute(allCars).then((_) => tx.execute('SELEKT')),
      ]) {
        await expectFailure('query/invalid', () => run(drop, waits: waits));
      }
      await run((tx) => tx.execute('SELEKT').then((_) => 1).catchError((_) => 0), waits: waits);
      await run((tx) => expectFailure('query/invalid', () => Future.wait([tx.execute('SELEKT')])), waits: waits);
    }
    expect((await store.execute(allCars)).items.length, 4);
  },
  'a stream that begins in a transaction gets the committed result, and outlasts the rollback': () async {
    final ditto = await open();
    late final StreamIterator<QueryResult> results;
    await expectFailure('query/invalid', () {
      return ditto.store.transaction<void>((transaction) async {
        await transaction.execute("INSERT INTO cars DOCUMENTS ({'_id': 'uncommitted'})");
        results = StreamIterator(ditto.store.registerObserver(allCars).changes);
        await results.moveNext();
        await transaction.execute('SELEKT');
      });
    });
    expect(idsOf(results.current), <Object>[]);
    await ditto.insert('a');
    await results.moveNext();
    expect(idsOf(results.current), ['a']);
    await results.cancel();
  },
  'a rollback reaches the library although the queue is full': () async {
    final queue = Queue.forDatabase()
      ..call('database.open', {'callsVersion': 1, 'databaseID': 'shop', 'directory': pathOf('till')});
    try {
      final holder = await queue.send('transaction.begin');
      final next = queue.send('transaction.begin');
      var isFull = false;
      while (!isFull) {
        queue.send('transaction.begin', {'padding': Uint8List(4 << 20)}).catchError((_) => isFull = true).ignore();
        await Future<void>.delayed(Duration.zero);
      }
      await expectFailure('validation/invalid', () => queue.send('device.get'));
      queue.post('transaction.rollback', {'transaction': holder});
      expect(await next is int, true);
    } finally {
      queue.post('database.close', const {});
      await queue.close();
    }
  },
  'a closed attachment stays until its write or its transaction has ended': () async {
    final store = (await open()).store;
    const statement = "INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS ({'photo': :photo})";
    final photos = [for (var length = 1; length <= 2; length++) await store.newAttachment(Uint8List(length))];
    final (hasWritten, mayEnd) = (Completer<void>(), Completer<void>());
    final transaction = store.transaction((transaction) async {
      await transaction.execute(statement, arguments: {'photo': photos[0]});
      hasWritten.complete();
      await mayEnd.future;
    });
    await hasWritten.future;
    final write = store.execute(statement, arguments: {'photo': photos[1]});
    for (final photo in [...photos, ...photos]) {
      photo.close();
      expect((await photo.data).length, photo.len);
    }
    mayEnd.complete();
    await (transaction, write).wait;
    for (final photo in photos) {
      await expectFailure('store/attachment-not-found', () => photo.data);
    }
  },
  'an attachment of bytes is read back in chunks, and a closed one is gone': () async {
    final store = (await open()).store;
    for (final length in [0, 1 << 20, (1 << 20) + 1]) {
      final bytes = Uint8List.fromList([for (var i = 0; i < length; i++) i % 251]);
      final created = await store.newAttachment(bytes, AttachmentMetadata({'name': 'pie'}));
      await store.execute(
        "INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS ({'_id': :id, 'photo': :photo})",
        arguments: {'id': length, 'photo': created},
      );
      final row = (await store.execute('SELECT * FROM cars WHERE _id = $length')).items.single.value;
      final fetched = (await store.fetchAttachment(row['photo'] as Map<String, dynamic>).attachment)!;
      expect(await fetched.data, bytes);
      expect(fetched.metadata, {'name': 'pie'});
      fetched.close();
      await expectFailure('store/attachment-not-found', () => fetched.copyToPath(pathOf('copy')));
    }
    expect(store.attachmentFetchers.length, 0);
    await expectFailure('store/attachment-token-invalid', () => store.fetchAttachment({'id': 1}));
  },
};
