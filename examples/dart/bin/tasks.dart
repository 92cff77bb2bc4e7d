/// A to-do list that several terminals share. Each terminal stores the whole list, works offline too, and shows the
/// others' changes as soon as they arrive. A removed task is only marked, so it stays removed if another user ticks it
/// off at the same time.
library;

import 'dart:convert';
import 'dart:io';

import 'package:ibid/ibid.dart';

const _help = 'add TEXT · done N · undo N · remove N · list · quit';
const _query = 'SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id';
const _usage = 'Options: --data FOLDER, --shared-key FILE, --listen PORT, --connect PORT, --server URL, --token TOKEN';

Future<void> main(List<String> arguments) async {
  try {
    final options = _parse(arguments);
    final ditto = await _open(options);
    try {
      await _startSync(ditto, options);
      await _TaskList(ditto.store).run();
    } finally {
      await ditto.close();
    }
  } on Exception catch (error) {
    stderr.writeln(error);
    exitCode = 1;
  }
}

Map<String, String> _parse(List<String> arguments) {
  const names = {'--data', '--shared-key', '--listen', '--connect', '--server', '--token'};
  final options = {for (var i = 0; i + 1 < arguments.length; i += 2) arguments[i]: arguments[i + 1]};
  return arguments.length.isEven && names.containsAll(options.keys) ? options : throw const FormatException(_usage);
}

Future<Ditto> _open(Map<String, String> options) async {
  final connect = switch (options) {
    {'--server': final url} => DittoConfigConnectServer(url: url),
    {'--shared-key': final file} => DittoConfigConnectSmallPeersOnly(privateKey: await File(file).readAsString()),
    _ => const DittoConfigConnectSmallPeersOnly(),
  };
  return Ditto.open(
    DittoConfig(databaseID: 'tasks', connect: connect, persistenceDirectory: options['--data'] ?? 'tasks'),
  );
}

Future<void> _startSync(Ditto ditto, Map<String, String> options) async {
  if (options.containsKey('--server')) {
    await ditto.auth.setExpirationHandler((ditto, _) async {
      final token = options['--token'] ?? 'PASTE_TOKEN';
      final response = await ditto.auth.login(token: token, provider: Authenticator.developmentProvider);
      if (response.exception case final failure?) {
        stderr.writeln(failure.message);
      }
    });
  }
  ditto.updateTransportConfig((config) {
    if (options['--listen'] case final port?) {
      config.listen.tcp
        ..isEnabled = true
        ..interfaceIP = '127.0.0.1'
        ..port = int.parse(port);
    }
    if (options['--connect'] case final port?) {
      config.connect.tcpServers.add('127.0.0.1:$port');
    }
  });
  ditto.sync
    ..registerSubscription('SELECT * FROM tasks')
    ..start();
}

final class _TaskList {
  _TaskList(this._store);

  final Store _store;

  /// The tasks as they are numbered on the screen.
  List<Map<String, dynamic>> _shown = [];

  Future<void> run() async {
    print(_help);
    _store.registerObserver(_query).changes.listen((result) {
      _shown = [for (final item in result.items) item.value];
      _print();
    });
    final lines = stdin.transform(utf8.decoder).transform(const LineSplitter()).map((line) => line.trim());
    await for (final line in lines.takeWhile((line) => line != 'quit')) {
      try {
        await _execute(line);
      } on DittoException catch (error) {
        print(error.message);
      }
    }
  }

  void _print() {
    if (_shown.isEmpty) {
      print('(nothing to do)');
    }
    for (final (index, task) in _shown.indexed) {
      print('${index + 1} [${task['done'] == true ? 'x' : ' '}] ${task['title']}');
    }
  }

  Future<void> _execute(String line) async {
    switch (line.split(RegExp(' +'))) {
      case ['add', ...final words] when words.isNotEmpty:
        final createdAt = DateTime.now().millisecondsSinceEpoch;
        final task = {'title': words.join(' '), 'done': false, 'deleted': false, 'createdAt': createdAt};
        await _store.execute('INSERT INTO tasks DOCUMENTS (:task)', arguments: {'task': task});
      case ['done', final number]:
        await _change(number, 'done = true');
      case ['undo', final number]:
        await _change(number, 'done = false');
      case ['remove', final number]:
        await _change(number, 'deleted = true');
      case ['list']:
        _print();
      case ['']:
        break;
      default:
        print(_help);
    }
  }

  Future<void> _change(String number, String assignment) async {
    final position = int.tryParse(number) ?? 0;
    if (position < 1 || position > _shown.length) {
      print('there is no task $number');
      return;
    }
    await _store.execute(
      'UPDATE tasks SET $assignment WHERE _id = :id',
      arguments: {'id': _shown[position - 1]['_id']},
    );
  }
}
