import 'dart:collection';
import 'dart:convert';
import 'dart:typed_data';

import 'package:ibid/ibid.dart';

import 'harness.dart';

enum _Plain { red }

enum _Color {
  red;

  String toJson() => name.toUpperCase();
}

sealed class _Animal {
  Map<String, Object?> toJson();
}

/// As generated classes do, it leaves its nested objects to the encoder.
final class _Dog extends _Animal {
  _Dog([this.puppy]);

  final _Animal? puppy;

  @override
  Map<String, Object?> toJson({bool withType = true}) => {
    if (withType) 'type': 'dog',
    'color': _Color.red,
    'puppy': puppy,
  };
}

/// Has the method `toJson` with any body.
final class _Converted {
  _Converted(this._convert);

  final Object? Function() _convert;

  Object? toJson() => _convert();
}

/// A collection with a form of its own.
final class _Range extends Iterable<int> {
  @override
  Iterator<int> get iterator => [1, 2, 3].iterator;

  Object toJson() => {'from': first, 'to': last};
}

final class _Seats extends MapView<int, String> {
  _Seats() : super({7: 'free'});

  Object toJson() => map((key, value) => MapEntry('$key', value));
}

final class _Millis extends DateTime {
  _Millis() : super.utc(2020);

  int toJson() => millisecondsSinceEpoch;
}

/// Checks what is stored for the value in each position, and that a query finds it.
Future<void> _expectStored(Ditto ditto, Object? value, Object? expected) async {
  Map<String, Object?> placed(Object? value) => {
    '_id': 'a',
    'field': value,
    'list': [value],
    'map': {'key': value},
  };
  await ditto.store.transaction((transaction) async {
    final arguments = {'doc': _Converted(() => placed(value)), 'bare': value};
    await transaction.execute('INSERT INTO cars DOCUMENTS (:doc)', arguments: arguments);
    const query = 'SELECT * FROM cars WHERE field = :bare OR (field IS NULL AND :bare IS NULL)';
    expect((await transaction.execute(query, arguments: arguments)).items.single.value, placed(expected));
    final bare = await transaction.execute('SELECT :bare AS bare FROM system:dual', arguments: arguments);
    expect(bare.items.single.value, {'bare': expected});
    return TransactionCompletionAction.rollback;
  });
  ditto.presence.peerMetadata = {'value': value};
  expect(ditto.presence.peerMetadata, {'value': expected});
}

/// Returns what dart:convert makes of the value, or the type of its error.
Object? _throughJson(Object? value) {
  try {
    return jsonDecode(jsonEncode(value));
  } on JsonUnsupportedObjectError {
    return JsonUnsupportedObjectError;
  }
}

/// The comparison of Ibid's values with those of dart:convert.
final Tests valueTests = {
  'a value is stored as jsonEncode writes it, wherever it stands': () async {
    final ditto = await open();
    for (final value in <Object?>[
      null,
      true,
      -1 << 63,
      10.0,
      19.99,
      '\ufeffé\u0000😀',
      <int>[],
      Int32List.fromList([1, -2]),
      Float64List.fromList([0.5]),
      UnmodifiableListView([1, null]),
      <Object, Object>{'loosely': 'typed'},
      SplayTreeMap<String, int>.of({'b': 1, 'a': 2}),
      _Color.red,
      <_Animal>[_Dog(_Dog())],
      _Range(),
      _Seats(),
      _Millis(),
      _Converted(() => null),
      _Converted(() => '12345678901234567.89'),
      jsonDecode('{"qty": 3, "price": 3.0, "tags": ["a", {"b": null}], "none": {}}'),
    ]) {
      await _expectStored(ditto, value, _throughJson(value));
    }
  },
  'the deliberate differences from jsonEncode are times, big integers, iterables and bytes': () async {
    final ditto = await open();
    for (final (value, expected) in <(Object, Object)>[
      (DateTime.utc(2020, 1, 2).toLocal(), '2020-01-02T00:00:00.000Z'),
      (BigInt.two.pow(62), 1 << 62),
      ({'new'}, ['new']),
      ([1].map((n) => n + 1), [2]),
      (_Converted(() => _Color.red), 'RED'),
    ]) {
      expect(_throughJson(value), JsonUnsupportedObjectError);
      await _expectStored(ditto, value, expected);
    }
    final bytes = await ditto.store.execute('SELECT :b AS b FROM system:dual', arguments: {'b': Uint8List(1)});
    expect(bytes.items.single.value['b'] is Uint8List, true);
  },
  'two keys of an identity map with the same text are refused': () async {
    final ditto = await open();
    final car = Map<String, int>.identity()..['ab'] = 1;
    car[String.fromCharCodes('ab'.codeUnits)] = 2;
    await expectFailure('query/arguments-invalid', () => ditto.store.execute(allCars, arguments: {'car': car}));
  },
  'any other value that jsonEncode rejects is refused with its path, and so is a broken string': () async {
    final ditto = await open();
    final cycle = <String, Object>{};
    cycle['self'] = cycle;
    for (final (value, words) in <(Object, String)>[
      (_Plain.red, ': the enum value _Plain.red'),
      (Duration.zero, ': the type Duration'),
      (Uri.parse('a:b'), ': the type'),
      ((1, 2), ': the type'),
      ({7: 'seats'}, ': the key 7'),
      ({_Color.red: 1}, ': the key _Color.red'),
      (BigInt.two.pow(63), ': 9223372036854775808 does not fit'),
      (DateTime.utc(10000), ': the time'),
      (_Converted(() => throw StateError('no ink')), ': the toJson of _Converted has failed: Bad state: no ink'),
      (cycle, '.self.self'),
      for (final text in ['a\ud83d', '\ud83da', '\ude00']) (text, ': the string has half'),
    ]) {
      expect(_throughJson(value), value is String ? value : JsonUnsupportedObjectError);
      final car = {
        'parts': [0, value],
      };
      final errors = [
        await expectFailure('query/arguments-invalid', () => ditto.store.execute(allCars, arguments: {'car': car})),
        await expectFailure('presence/metadata-invalid', () => ditto.presence.peerMetadata = {'car': car}),
      ];
      expect(errors.where((error) => !error.message.contains(': car.parts[1]$words')), <Object>[]);
    }
    DittoLogger.log(LogLevel.debug, 'a line with half of a pair: \ud83d');
  },
};
