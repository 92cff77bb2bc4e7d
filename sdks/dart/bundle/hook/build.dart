/// Passes the library for the target platform to `flutter build`, `flutter test`, `dart build` and `dart run`.
///
/// It reads and writes the JSON of Dart's hooks itself, so that an app needs no package from a registry.
library;

import 'dart:convert';
import 'dart:io';

import 'package:ibid/src/bundled_library.dart';
import 'package:ibid/src/runtime_pack.dart';

const _libraryNames = {'linux': 'libibid.so', 'windows': 'ibid.dll'};

void main(List<String> arguments) {
  final inputFile = File(arguments.last.replaceFirst('--config=', ''));
  final input = jsonDecode(inputFile.readAsStringSync()) as Map<String, Object?>;
  final index = Uri.directory(input['package_root']! as String).resolve('libraries.txt');
  final assets = <String, File>{};
  final dependencies = [index.toFilePath()];
  if (input['config'] case {
    'extensions': {'code_assets': {'target_os': final String system, 'target_architecture': final String processor}},
  }) {
    final library = assets[libraryAssetId] = _libraryFor(system, processor, index);
    final runtime = runtimeFilesOf(library);
    dependencies.addAll([library, ...runtime].map((file) => file.path));
    if (runtime.isNotEmpty) {
      final output = Uri.directory(input['out_dir_shared']! as String).resolve('$system-$processor/');
      assets['package:ibid_bundle/runtime'] = packRuntime(library, output);
    }
  }
  File(input['out_file']! as String).writeAsStringSync(
    jsonEncode({
      'timestamp': DateTime.now().toString(),
      'status': 'success',
      'dependencies': dependencies,
      'assets': [for (final MapEntry(key: id, value: file) in assets.entries) _codeAsset(id, file)],
    }),
  );
}

/// Each line of the index has a platform and the folder of its library.
File _libraryFor(String system, String processor, Uri index) {
  final name =
      _libraryNames[system] ?? _fail('Ibid has no library to bundle for $system. Build this app for Linux or Windows.');
  final indexFile = File.fromUri(index);
  if (!indexFile.existsSync()) {
    _fail("Ibid's sources hold no library. Depend on the package of a release.");
  }
  final folders = {
    for (final [platform, folder] in indexFile.readAsLinesSync().map((line) => line.split(' '))) platform: folder,
  };
  final folder =
      folders['$system-$processor'] ??
      _fail(
        'This package of Ibid has no library for $system-$processor, only for ${folders.keys.join(' and ')}. '
        "Ibid's docs/reference/packaging.md lists the platforms for which you can build the package.",
      );
  return File.fromUri(index.resolve('$folder/$name'));
}

Map<String, Object?> _codeAsset(String id, File file) => {
  'type': 'code_assets/code',
  'encoding': {
    'id': id,
    'file': file.path,
    'link_mode': {'type': 'dynamic_loading_bundle'},
  },
};

Never _fail(String message) {
  stderr.writeln(message);
  exit(1);
}
