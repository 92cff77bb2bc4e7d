import 'package:flutter/material.dart';
import 'package:ibid_flutter/ibid_flutter.dart';

import 'sync_banner.dart';

/// The list, under a field for a new task.
final class TasksScreen extends StatefulWidget {
  /// Creates the screen, which needs a [DittoProvider].
  const TasksScreen({super.key});

  @override
  State<TasksScreen> createState() => _TasksScreenState();
}

final class _TasksScreenState extends State<TasksScreen> {
  final _title = TextEditingController();

  @override
  void dispose() {
    _title.dispose();
    super.dispose();
  }

  /// Returns whether the write is durable, and otherwise shows its error.
  Future<bool> _write(String statement, Map<String, dynamic> arguments) async {
    final messenger = ScaffoldMessenger.of(context);
    try {
      await DittoProvider.of(context).store.execute(statement, arguments: arguments);
      return true;
    } on DittoException catch (error) {
      messenger.showSnackBar(SnackBar(content: Text(error.message)));
      return false;
    }
  }

  Future<void> _add() async {
    final title = _title.text.trim();
    if (title.isEmpty) {
      return;
    }
    _title.clear();
    final task = {'title': title, 'done': false, 'deleted': false, 'createdAt': DateTime.now().millisecondsSinceEpoch};
    final isSaved = await _write('INSERT INTO tasks DOCUMENTS (:task)', {'task': task});
    if (!isSaved && mounted && _title.text.isEmpty) {
      _title.text = title;
    }
  }

  @override
  Widget build(BuildContext context) => Scaffold(
    appBar: AppBar(title: const Text('Tasks')),
    body: Column(
      children: [
        const SyncBanner(),
        Padding(padding: const EdgeInsets.all(16), child: _buildForm()),
        Expanded(
          child: DittoQueryBuilder(
            query: 'SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id',
            builder: _buildList,
          ),
        ),
      ],
    ),
  );

  Widget _buildForm() => Row(
    spacing: 12,
    children: [
      Expanded(
        child: TextField(
          controller: _title,
          onEditingComplete: _add,
          decoration: const InputDecoration(labelText: 'New task', border: OutlineInputBorder()),
        ),
      ),
      FilledButton(onPressed: _add, child: const Text('Add')),
    ],
  );

  Widget _buildList(BuildContext context, AsyncSnapshot<QueryResult> snapshot) => switch (snapshot.data?.items) {
    null => Center(child: snapshot.hasError ? Text('${snapshot.error}') : const CircularProgressIndicator()),
    [] => const Center(child: Text('Nothing to do')),
    final items => ListView.builder(itemCount: items.length, itemBuilder: (_, i) => _buildTask(items[i].value)),
  };

  Widget _buildTask(Map<String, dynamic> task) {
    final Object? id = task['_id'];
    final isDone = task['done'] == true;
    return CheckboxListTile(
      key: ValueKey(id),
      controlAffinity: ListTileControlAffinity.leading,
      title: Text('${task['title']}', style: TextStyle(decoration: isDone ? TextDecoration.lineThrough : null)),
      value: isDone,
      onChanged: (done) => _write('UPDATE tasks SET done = :done WHERE _id = :id', {'id': id, 'done': done}),
      // A removed task is only marked, so it stays removed if another user ticks it off at the same time.
      secondary: TextButton(
        onPressed: () => _write('UPDATE tasks SET deleted = true WHERE _id = :id', {'id': id}),
        child: const Text('Remove'),
      ),
    );
  }
}
