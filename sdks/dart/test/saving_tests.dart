import 'dart:typed_data';

import 'harness.dart';

const _schema = """
ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
    seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'""";
const _insert = '''
INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
    'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
    'price': 10.0, 'photo': :photo})''';
const _colleague = '''
UPDATE orders APPLY guests INCREMENT BY 5
    SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3''';
const _save = 'UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id';
const _saved = '''
SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
    photo.len] AS saved FROM orders''';

final class _Line {
  _Line.fromJson(Map<String, dynamic> json) : id = json['_id'] as String, dish = json['dish'] as String;

  final String id;
  String dish;

  Map<String, Object?> toJson() => {'_id': id, 'dish': dish};
}

final class _Order {
  _Order.fromJson(Map<String, dynamic> json)
    : id = json['_id'] as String,
      guests = json['guests'] as int,
      lines = [for (final line in json['lines'] as List<dynamic>) _Line.fromJson(line as Map<String, dynamic>)],
      seats = Map.from(json['seats'] as Map<String, dynamic>),
      note = json['note'] as String?,
      tip = json['tip'] as int?,
      due = DateTime.parse(json['due'] as String),
      price = json['price'] as double,
      photo = json['photo'] as Object;

  final String id;
  int guests;
  final List<_Line> lines;
  final Map<String, String> seats;
  String? note;
  final int? tip;
  final DateTime due;
  final double price;
  Object photo;

  Map<String, Object?> toJson() => {
    '_id': id,
    'guests': guests,
    'lines': lines,
    'seats': seats,
    'note': note,
    'tip': tip,
    'due': due,
    'price': price,
    'photo': photo,
  };
}

/// The tests of APPLY CHANGES.
final Tests savingTests = {
  'a save writes only what differs between two objects': () async {
    final store = (await open()).store;
    await store.execute(_schema);
    await store.execute(_insert, arguments: {'photo': await store.newAttachment(Uint8List(1))});

    final row = (await store.execute('SELECT * FROM orders')).items.single.value;
    final read = _Order.fromJson(row);
    final edited = _Order.fromJson(row)
      ..guests += 1
      ..lines.first.dish = 'tart'
      ..seats.remove('b')
      ..note = null
      ..photo = await store.newAttachment(Uint8List(2));

    await store.execute(_colleague);
    await store.execute(_save, arguments: {'read': read, 'edited': edited, 'id': read.id});

    expect(
      (await store.execute(_saved)).items.single.jsonString,
      '{"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}',
    );
  },
};
