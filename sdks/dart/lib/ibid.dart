/// An offline-first document database with sync, behind the API of Ditto's Flutter SDK. Begin with [Ditto.open].
///
/// Whatever waits for the disk, the write lock or the network returns a [Future] or has a callback. A failure is a
/// [DittoException]. The error of a callback is logged, and harms nothing else.
library;

import 'dart:async';
import 'dart:collection' show ListBase, MapView;
import 'dart:convert';
import 'dart:io' show Platform;
import 'dart:isolate';
import 'dart:math';
import 'dart:typed_data';

import 'src/cbor.dart';
import 'src/errors.dart';
import 'src/native.dart';
import 'src/queue.dart';
import 'src/settings.dart';
import 'src/unobserved.dart';

export 'src/errors.dart' show DittoClosedException, DittoErrorCategory, DittoException;

part 'src/attachment.dart';
part 'src/auth.dart';
part 'src/config.dart';
part 'src/device.dart';
part 'src/discovery.dart';
part 'src/ditto.dart';
part 'src/logger.dart';
part 'src/observer.dart';
part 'src/platform.dart';
part 'src/presence.dart';
part 'src/radio.dart';
part 'src/radio_adapter.dart';
part 'src/result.dart';
part 'src/store.dart';
part 'src/store_observer.dart';
part 'src/sync.dart';
part 'src/transaction.dart';
part 'src/transport.dart';
