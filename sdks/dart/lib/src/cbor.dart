import 'dart:convert';
import 'dart:math';
import 'dart:typed_data';

/// A decoded CBOR map.
typedef Fields = Map<String, dynamic>;

const _unsigned = 0;
const _negative = 1;
const _bytes = 2;
const _text = 3;
const _array = 4;
const _map = 5;

const _false = 0xf4;
const _true = 0xf5;
const _null = 0xf6;
const _float16 = 0xf9;
const _float32 = 0xfa;
const _float64 = 0xfb;

/// The lowest argument that does not fit into the first byte of a value.
const _wideArgument = 24;

/// Stops the recursion on a cyclic value. The library has a lower limit, and a better message for it.
const _depthMax = 512;

/// Bounds the text of a path, which a cycle makes very long.
const _pathStepsMax = 16;

/// The failure of a part of a value that has no encoding.
final class UnencodableValue implements Exception {
  UnencodableValue._(this._cause);

  final String _cause;

  /// The way to the part. The innermost step comes first.
  final List<String> _steps = [];

  /// Returns the path and the cause. The path leaves out the outermost field if that has the name [root].
  String describe({String? root}) {
    final steps = _steps.reversed.skip(_steps.lastOrNull == '.$root' ? 1 : 0);
    final path = steps.take(_pathStepsMax).join().replaceFirst(RegExp(r'^\.'), '');
    return path.isEmpty ? _cause : '$path${steps.length > _pathStepsMax ? '...' : ''}: $_cause';
  }
}

/// Encodes one value as [jsonEncode] would, and also bytes, times, big integers and any [Iterable].
final class CborWriter {
  /// Encodes the value at once. Throws an [UnencodableValue] if a part of it has no encoding.
  CborWriter(Object? value) {
    _write(value, 0);
  }

  /// The objects that were replaced by the result of their `toJson`.
  final List<Object> converted = [];

  /// The names of the fields whose time has lost a fraction of a millisecond.
  final Set<String> truncatedFields = {};

  /// The name of the innermost field that is being written.
  String _field = '';

  Uint8List _buffer = Uint8List(256);
  int _length = 0;

  /// The encoded value.
  Uint8List get bytes => Uint8List.sublistView(_buffer, 0, _length);

  void _write(Object? value, int depth) {
    if (depth > _depthMax) {
      throw UnencodableValue._('a value contains itself, or is nested too deeply');
    }
    switch (value) {
      case String():
        _writeText(value);
      case null:
        _writeByte(_null);
      case bool():
        _writeByte(value ? _true : _false);
      case int():
        _writeHead(value < 0 ? _negative : _unsigned, value < 0 ? ~value : value);
      case double():
        _writeByte(_float64);
        _append((ByteData(8)..setFloat64(0, value)).buffer.asUint8List());
      case Uint8List():
        _writeHead(_bytes, value.length);
        _append(value);
      case Map<Object?, Object?>() when value is Map<String, Object?> || value.keys.every((key) => key is String):
        _writeMap(value, depth);
      case List<Object?>():
        _writeList(value, depth);
      case DateTime() when value.runtimeType == DateTime:
        _writeTime(value.toUtc());
      case BigInt() when value.isValidInt:
        _write(value.toInt(), depth);
      case BigInt():
        throw UnencodableValue._('$value does not fit into a signed integer of 64 bits');
      default:
        _writeObject(value, depth);
    }
  }

  void _writeMap(Map<Object?, Object?> map, int depth) {
    _writeHead(_map, map.length);
    final outer = _field;
    map.forEach((key, item) {
      try {
        _writeText(_field = key! as String);
        _write(item, depth + 1);
      } on UnencodableValue catch (error) {
        error._steps.add('.$key');
        rethrow;
      }
    });
    _field = outer;
  }

  void _writeList(List<Object?> items, int depth) {
    _writeHead(_array, items.length);
    for (var i = 0; i < items.length; i++) {
      try {
        _write(items[i], depth + 1);
      } on UnencodableValue catch (error) {
        error._steps.add('[$i]');
        rethrow;
      }
    }
  }

  /// The app's `toJson` comes before Ibid's own encodings, as [jsonEncode] would call it.
  void _writeObject(Object value, int depth) {
    switch ((value, _toJsonOf(value))) {
      case (_, final Object? Function() toJson):
        converted.add(value);
        _write(_convert(value, toJson), depth + 1);
      case (final Iterable<Object?> items, _):
        _writeList(items.toList(), depth);
      case (final DateTime time, _):
        _writeTime(time.toUtc());
      case (final Map<Object?, Object?> map, _):
        throw UnencodableValue._('the key ${map.keys.firstWhere((key) => key is! String)} of a map is not a string');
      case (Enum(), _):
        throw UnencodableValue._('the enum value $value has no method toJson; pass its name');
      default:
        throw UnencodableValue._('the type ${value.runtimeType} has no method toJson without arguments');
    }
  }

  static Object? _toJsonOf(Object value) {
    try {
      // ignore: avoid_dynamic_calls, since the convention of dart:convert has no interface
      return (value as dynamic).toJson;
    } on NoSuchMethodError {
      return null;
    }
  }

  static Object? _convert(Object value, Object? Function() toJson) {
    try {
      return toJson();
    } on Object catch (error, trace) {
      Error.throwWithStackTrace(UnencodableValue._('the toJson of ${value.runtimeType} has failed: $error'), trace);
    }
  }

  /// Writes the text of JavaScript's Date. Its fixed width makes the order of the texts that of the times.
  void _writeTime(DateTime utc) {
    if (utc.year < 0 || utc.year > 9999) {
      throw UnencodableValue._('the time is not in the years 0 to 9999');
    }
    if (utc.microsecond != 0) {
      truncatedFields.add(_field);
    }
    _writeText(utc.copyWith(microsecond: 0).toIso8601String());
  }

  void _writeText(String text) {
    final start = _length;
    _writeHead(_text, text.length);
    _reserve(text.length);
    for (var i = 0; i < text.length; i++) {
      final unit = text.codeUnitAt(i);
      if (unit >= 0x80) {
        _length = start;
        final encoded = _utf8Of(text);
        _writeHead(_text, encoded.length);
        _append(encoded);
        return;
      }
      _buffer[_length++] = unit;
    }
  }

  /// Dart's encoder would replace half of a surrogate pair in silence.
  static Uint8List _utf8Of(String text) {
    for (var i = 0; i < text.length; i++) {
      final unit = text.codeUnitAt(i);
      if (unit & 0xf800 == 0xd800 && (unit >= 0xdc00 || ++i == text.length || text.codeUnitAt(i) & 0xfc00 != 0xdc00)) {
        throw UnencodableValue._('the string has half of a surrogate pair, as after a cut through an emoji');
      }
    }
    return utf8.encode(text);
  }

  void _writeHead(int major, int argument) {
    if (argument < _wideArgument) {
      _writeByte(major << 5 | argument);
      return;
    }
    final log2Width = argument <= 0xff ? 0 : (argument <= 0xffff ? 1 : (argument <= 0xffffffff ? 2 : 3));
    _writeByte(major << 5 | (_wideArgument + log2Width));
    for (var shift = (8 << log2Width) - 8; shift >= 0; shift -= 8) {
      _writeByte(argument >> shift);
    }
  }

  void _writeByte(int byte) {
    _reserve(1);
    _buffer[_length++] = byte;
  }

  void _append(Uint8List data) {
    _reserve(data.length);
    _buffer.setRange(_length, _length += data.length, data);
  }

  void _reserve(int count) {
    if (_length + count > _buffer.length) {
      _buffer = Uint8List(max(2 * _buffer.length, _length + count + 256))..setRange(0, _length, _buffer);
    }
  }
}

/// Decodes a value that the library has written. The result shares no memory with [bytes].
Object? decodeCbor(Uint8List bytes) => bytes.isEmpty ? null : _CborReader(bytes).read();

/// Returns a deep copy of a value, with the types that decoding gives.
Object? copyOf(Object? value) => decodeCbor(CborWriter(value).bytes);

final class _CborReader {
  _CborReader(this._input);

  final Uint8List _input;
  int _position = 0;

  Object? read() {
    final first = _input[_position++];
    return switch (first >> 5) {
      _unsigned => _readArgument(first),
      _negative => ~_readArgument(first),
      _bytes => _readBytes(_readArgument(first)),
      _text => _readText(_readArgument(first)),
      _array => <dynamic>[for (var left = _readArgument(first); left > 0; left--) read()],
      _map => <String, dynamic>{for (var left = _readArgument(first); left > 0; left--) read()! as String: read()},
      _ => _readSimple(first),
    };
  }

  Object? _readSimple(int first) => switch (first) {
    _false => false,
    _true => true,
    _null => null,
    _float16 => _widen(_readArgument(first)),
    _float32 => ByteData.sublistView(_input, _position, _position += 4).getFloat32(0),
    _float64 => ByteData.sublistView(_input, _position, _position += 8).getFloat64(0),
    _ => throw FormatException('The library has sent CBOR that begins with the unknown byte $first'),
  };

  static double _widen(int half) {
    final fraction = half & 0x3ff;
    final magnitude = switch (half >> 10 & 0x1f) {
      0 => fraction / (1 << 24),
      0x1f => fraction == 0 ? double.infinity : double.nan,
      final exponent => ((0x400 + fraction) << exponent) / (1 << 25),
    };
    return half & 0x8000 == 0 ? magnitude : -magnitude;
  }

  int _readArgument(int first) {
    final short = first & 0x1f;
    if (short < _wideArgument) {
      return short;
    }
    var argument = 0;
    for (var left = 1 << (short - _wideArgument); left > 0; left--) {
      argument = argument << 8 | _input[_position++];
    }
    return argument;
  }

  Uint8List _readBytes(int length) => _input.sublist(_position, _position += length);

  String _readText(int length) {
    final start = _position;
    final end = _position += length;
    for (var i = start; i < end; i++) {
      if (_input[i] >= 0x80) {
        // Dart's decoder would drop a byte order mark at the start, so the text gets a prefix.
        final prefixed = Uint8List(length + 1)..setRange(1, length + 1, _input, start);
        return utf8.decode(prefixed).substring(1);
      }
    }
    return String.fromCharCodes(_input, start, end);
  }
}
