/// A to-do list that works offline, and syncs through a server.
library;

import 'dart:io';

import 'package:flutter/material.dart';
import 'package:ibid_flutter/ibid_flutter.dart';

import 'tasks_screen.dart';

Future<void> main() async {
  try {
    await DittoPlatform.setRootDirectory(dittoAppDirectory('com.example.tasks'));
    runApp(TasksApp(await _openTasks(Platform.environment)));
  } on DittoException catch (error) {
    runApp(
      MaterialApp(
        home: Scaffold(body: Center(child: Text(error.message))),
      ),
    );
  }
}

Future<Ditto> _openTasks(Map<String, String> settings) async {
  final server = DittoConfigConnectServer(url: settings['TASKS_SERVER'] ?? 'http://127.0.0.1:4080');
  final ditto = await Ditto.open(
    DittoConfig(databaseID: 'tasks', connect: server, persistenceDirectory: settings['TASKS_DATA']),
  );
  // The sync status shows a login that has failed.
  await ditto.auth.setExpirationHandler(
    (ditto, _) => ditto.auth.login(
      token: settings['TASKS_TOKEN'] ?? 'PASTE_TOKEN',
      provider: settings['TASKS_PROVIDER'] ?? Authenticator.developmentProvider,
    ),
  );
  ditto.sync
    ..registerSubscription('SELECT * FROM tasks')
    ..start();
  return ditto;
}

/// The whole app, to which a test can pass a database of its own.
final class TasksApp extends StatelessWidget {
  /// Creates the app for an open database.
  const TasksApp(this._ditto, {super.key});

  final Ditto _ditto;

  @override
  Widget build(BuildContext context) => DittoProvider(
    ditto: _ditto,
    child: MaterialApp(
      title: 'Tasks',
      debugShowCheckedModeBanner: false,
      theme: ThemeData(colorSchemeSeed: const Color(0xff17695a)),
      home: const TasksScreen(),
    ),
  );
}
