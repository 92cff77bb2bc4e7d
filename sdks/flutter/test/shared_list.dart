// The widget test for KilledLists, which describes its commands.

import 'dart:convert';
import 'dart:io';

import 'package:flutter/material.dart';
import 'package:flutter_test/flutter_test.dart';
import 'package:ibid_flutter/ibid_flutter.dart';

const _insert = "INSERT INTO notes DOCUMENTS ({'_id': {'team': 'red', 'key': :title}, 'title': :title})";
const _listKey = Key('list');

void main() {
  testWidgets('the screen shares its list until it is killed', timeout: Timeout.none, (tester) async {
    await tester.runAsync(() async {
      final ditto = await _open();
      late Future<void> saving;
      final screen = _screen((title) => saving = ditto.store.execute(_insert, arguments: {'title': title}));
      await tester.pumpWidget(DittoProvider(ditto: ditto, child: screen));
      await for (final line in stdin.transform(utf8.decoder).transform(const LineSplitter())) {
        switch (line.split(' ')) {
          case ['sync']:
            ditto.sync.start();
          case ['list']:
            await tester.pump();
            stdout.writeln('shown ${tester.widget<Text>(find.byKey(_listKey)).data}');
          case ['add', final title]:
            await tester.enterText(find.byType(TextField), title);
            await tester.testTextInput.receiveAction(TextInputAction.done);
            await saving;
            stdout.writeln('saved $title');
          default:
            fail('Unknown command: $line');
        }
      }
      await ditto.close();
    });
  });
}

Future<Ditto> _open() async {
  final settings = Platform.environment;
  final server = DittoConfigConnectServer(url: settings['LIST_SERVER']!, serverCaFile: settings['LIST_CA']);
  final ditto = await Ditto.open(DittoConfig(databaseID: 'notes', connect: server));
  await ditto.auth.setExpirationHandler(
    (ditto, _) => ditto.auth.login(token: settings['LIST_TOKEN']!, provider: 'staff'),
  );
  ditto.sync.registerSubscription('SELECT * FROM notes');
  return ditto;
}

Widget _screen(ValueChanged<String> onSubmitted) => MaterialApp(
  home: Scaffold(
    appBar: AppBar(title: TextField(onSubmitted: onSubmitted)),
    body: DittoQueryBuilder(
      query: 'SELECT title FROM notes',
      builder: (context, snapshot) =>
          Text(snapshot.data?.items.map((item) => item.value['title']).join(' ') ?? '', key: _listKey),
    ),
  ),
);
