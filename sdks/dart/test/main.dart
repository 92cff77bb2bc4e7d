/// Runs the tests that the shared scenarios lack: `dart test/main.dart [PART OF A NAME]`, in the package's folder.
library;

import 'dart:isolate';

import 'device_tests.dart';
import 'guide_tests.dart';
import 'harness.dart';
import 'isolate_tests.dart';
import 'platform_tests.dart';
import 'runtime_pack_tests.dart';
import 'saving_tests.dart';
import 'store_tests.dart';
import 'value_tests.dart';

/// A test starts this program again as another isolate group, and gives it a port.
Future<void> main(List<String> arguments, Object? port) => port is SendPort
    ? (arguments.length == 1 ? openAndStayBusy((arguments.single, port)) : workInBackground(arguments.first, port))
    : runTests(
        {
          ...storeTests,
          ...valueTests,
          ...savingTests,
          ...deviceTests,
          ...guideTests,
          ...isolateTests,
          ...platformTests,
          ...runtimePackTests,
        }..removeWhere((name, _) => !name.contains(arguments.firstOrNull ?? '')),
      );
