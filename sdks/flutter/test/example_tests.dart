import 'package:flutter/material.dart';
import 'package:flutter_test/flutter_test.dart';
import 'package:tasks/main.dart';

import 'harness.dart';

/// Finds within the app at a position on the screen.
Finder _inApp(int position, Finder finder) => find.descendant(of: find.byType(TasksApp).at(position), matching: finder);

extension on WidgetTester {
  Future<void> addTask(int app, String title) async {
    await enterText(_inApp(app, find.byType(TextField)), title);
    await tap(_inApp(app, find.text('Add')));
    await see(_inApp(app, find.widgetWithText(CheckboxListTile, title)));
  }
}

void exampleTests() {
  testOnLinux('two apps sync, go offline and merge', (tester) async {
    const ann = 0, bob = 1;
    final devices = [await tester.open(user: 'manager'), await tester.open(user: 'manager')];
    await tester.pumpWidget(
      Row(
        textDirection: TextDirection.ltr,
        children: [for (final ditto in devices) Expanded(child: TasksApp(ditto))],
      ),
    );
    await tester.addTask(ann, 'milk');
    await tester.see(find.text('milk'), count: 2);

    await tester.tap(_inApp(bob, find.byType(Switch)));
    await tester.see(_inApp(bob, find.text('Offline')));
    await tester.tap(_inApp(bob, find.text('milk')));
    await tester.addTask(bob, 'tea');
    await tester.execute(devices[ann], "UPDATE tasks SET title = 'oats'");
    await tester.see(_inApp(bob, find.text('2 not delivered yet')));
    expect(_inApp(ann, find.text('tea')), findsNothing);

    await tester.tap(_inApp(bob, find.byType(Switch)));
    final ticked = find.byWidgetPredicate((widget) => widget is CheckboxListTile && widget.value!);
    await tester.see(find.descendant(of: ticked, matching: find.text('oats')), count: 2);
    await tester.see(find.text('tea'), count: 2);
    await tester.see(find.text('All changes are delivered'), count: 2);
    await tester.tap(_inApp(ann, find.text('Remove')).first);
    await tester.see(find.text('oats'), count: 0);
  });

  testOnLinux('the app shows a rejected login', (tester) async {
    await tester.pumpWidget(TasksApp(await tester.open(user: 'stranger')));
    await tester.see(find.text('Login rejected'));
  });

  testOnLinux('the app shows refused work', (tester) async {
    final ditto = await tester.open(user: 'guest');
    await tester.execute(ditto, "ALTER SYSTEM SET forbidden_writes = 'WARN'");
    await tester.pumpWidget(TasksApp(ditto));
    await tester.see(find.text('Online'));
    await tester.addTask(0, 'milk');
    await tester.see(find.textContaining('1 refused'));
  });
}
