part of '../ibid.dart';

/// An open database. It keeps its isolate alive until [close] is called.
///
/// If the isolate ends first, as in a hot restart, the database closes by itself, and can be opened again at once.
final class Ditto {
  Ditto._(this._queue, this.config, Fields description, {required this._isAttached})
    : absolutePersistenceDirectory = description['directory'] as String,
      _database = description['database'] as int,
      _settings = Settings(_queue, hasServer: config.connect is DittoConfigConnectServer);

  /// The start in flight. A completed future would answer through its zone, whose clock stops with a widget test.
  static Future<void>? _starting;
  static bool _isStarted = false;

  final Queue _queue;
  final Settings _settings;
  final int _database;
  final bool _isAttached;

  /// The configuration with which the database was opened.
  final DittoConfig config;

  /// The database's folder.
  final String absolutePersistenceDirectory;

  /// Statements, transactions, observers and attachments.
  late final Store store = Store._(_queue);

  /// Subscriptions, and the switch for sync.
  late final Sync sync = Sync._(_queue, _settings);

  /// Logins. Its calls fail with `sdk/unsupported` if the database has no server.
  late final Authenticator auth = Authenticator._(this);

  /// The devices nearby.
  late final Presence presence = Presence._(_queue, _settings);

  /// The report about this device that the server receives.
  late final SmallPeerInfo smallPeerInfo = SmallPeerInfo._(_settings);

  /// The size of the database's files.
  late final DiskUsage diskUsage = DiskUsage._(_queue);

  /// What a phone's host supplies: the power state, a discovery and radios.
  late final DittoPlatform platform = DittoPlatform._(_queue, _settings);

  /// Loads and starts the native library on another thread. Idempotent.
  ///
  /// The asynchronous calls do this themselves. Await it before a synchronous one, such as a setter of [DittoLogger].
  /// [heapLimit] bounds the bytes of the heap that all databases share, and only the first call can choose it.
  static Future<void> init({int? heapLimit}) async {
    if (heapLimit != null) {
      await _startLibrary(heapLimit);
    }
    if (!_isStarted) {
      await (_starting ??= _startLibrary(null).whenComplete(() => _starting = null));
      _isStarted = true;
    }
  }

  static Future<void> _startLibrary(int? heapLimit) => Isolate.run(debugName: 'ibid-start', () {
    final library = Library.instance;
    if (heapLimit != null) {
      library.setHeapLimit(heapLimit);
    }
    library.closeQueue(library.openQueue());
  });

  /// Opens a database, and creates it if its folder is new. It fails if the folder is open already.
  static Future<Ditto> open([DittoConfig config = const DittoConfig()]) =>
      _connect('database.open', config._options, config, isAttached: false);

  /// Attaches to the database if any isolate of this process has it open, and otherwise opens it.
  ///
  /// This serves background work in another isolate group, to which no [handle] can be sent. The configuration and its
  /// key must equal those of the open database. [close] only leaves the database, which closes with its last user.
  static Future<Ditto> openShared([DittoConfig config = const DittoConfig()]) =>
      _join('database.open', {...config._options, 'isShared': true}, config);

  /// Opens a database as [open] does, but blocks the isolate meanwhile.
  static Ditto openSync([DittoConfig config = const DittoConfig()]) {
    final queue = Queue.forDatabase();
    try {
      return Ditto._(queue, config, queue.call('database.open', config._options)! as Fields, isAttached: false);
    } on Object catch (error, trace) {
      unawaited(queue.close());
      Error.throwWithStackTrace(_withRemedy(error), trace);
    }
  }

  /// Uses a database that another isolate has opened. Both share its documents, its sync and its user.
  static Future<Ditto> attach(DittoHandle handle) =>
      _join('database.attach', {'database': handle._database}, handle._config);

  static Future<Ditto> _join(String method, Fields arguments, DittoConfig config) async {
    final ditto = await _connect(method, arguments, config, isAttached: true);
    // Any watch ends when the opener closes the database, and this isolate must then be free to end too.
    final Watcher closer = (
      onEvent: (_) {},
      onEnd: (error) => error == null ? unawaited(ditto.close()) : logError('Watching the database has failed: $error'),
    );
    try {
      ditto._queue.watch('sync.connection', const {}, closer);
    } on DittoException {
      await ditto.close();
      rethrow;
    }
    return ditto;
  }

  static Future<Ditto> _connect(String method, Fields arguments, DittoConfig config, {required bool isAttached}) async {
    await init();
    final queue = Queue.forDatabase();
    try {
      return Ditto._(queue, config, (await queue.send(method, arguments))! as Fields, isAttached: isAttached);
    } on Object catch (error, trace) {
      await queue.close();
      Error.throwWithStackTrace(_withRemedy(error), trace);
    }
  }

  static Object _withRemedy(Object error) => switch (error) {
    DittoException(code: 'store/persistence-directory-locked', :final message) when message.contains('this process') =>
      DittoException(error.code, '$message. Another isolate attaches by its configuration, with Ditto.openShared'),
    _ => error,
  };

  /// Deletes a closed database, if there is one. It needs no key, and fails if it finds work that the server lacks.
  static Future<void> deleteStore(DittoConfig config) =>
      _sendToProcess('database.delete', {...config._location, 'encryptionKey': config.encryptionKey});

  /// Deletes a closed database even with undelivered work, which is then lost.
  static Future<void> discardStore(DittoConfig config) =>
      _sendToProcess('database.delete', {...config._location, 'discardsUndelivered': true});

  /// Encrypts a closed database with [newKey]. The configuration has its present key, if it has one.
  static Future<void> changeEncryptionKey(DittoConfig config, Uint8List newKey) => _sendToProcess(
    'database.changeKey',
    {...config._location, 'encryptionKey': config.encryptionKey, 'newKey': newKey},
  );

  /// The operating system on which the app runs.
  static SupportedPlatform get currentPlatform =>
      _named(SupportedPlatform.values, Platform.operatingSystem) ??
      (throw DittoException('sdk/unsupported', 'Ibid does not know the system ${Platform.operatingSystem}'));

  /// The version of Ibid.
  static String get version => _processInfo['version'] as String;

  /// The folder in which relative persistence directories lie.
  static String get defaultRootDirectory => _processInfo['rootDirectory'] as String;

  static Fields get _processInfo => Queue.process.call('process.info')! as Fields;

  /// A value for [attach], which can be sent to another isolate.
  DittoHandle get handle => DittoHandle._(_database, config);

  /// The name that other peers see after the next start of sync.
  String get deviceName => _settings.get<Fields>('device.get')['name'] as String;

  set deviceName(String name) {
    final change = {'name': name};
    _settings.set('device.set', change, effects: {'device.get': change});
  }

  /// A copy of the transport configuration. Assigning one takes effect at once, also while sync is active.
  TransportConfig get transportConfig => TransportConfig._(_settings.get('transports.get'));

  set transportConfig(TransportConfig config) =>
      _settings.set('transports.set', config._fields, effects: {'transports.get': config._fields});

  /// Lets [update] change a copy of the transport configuration, and then applies that.
  void updateTransportConfig(void Function(TransportConfig config) update) {
    final config = transportConfig;
    update(config);
    transportConfig = config;
  }

  /// Reports the condition of each transport, and then each change.
  DittoObserver observeTransportConditions(void Function(TransportConditionEvent event) onChange) =>
      _EventObserver(_queue, 'transports.observe', const {}, (event) => onChange(TransportConditionEvent._(event)));

  /// Accepts any token that is not blank, since Ibid needs no licence.
  void setOfflineOnlyLicenseToken(String token) => _queue.call('device.setLicense', {'token': token});

  /// The older name of [Sync.start].
  void startSync() => sync.start();

  /// The older name of [Sync.stop].
  void stopSync() => sync.stop();

  /// The older name of [Sync.isActive].
  bool get isSyncActive => sync.isActive;

  /// Whether this object rejects calls, because it or the opener of its database was closed.
  bool get isClosed => _queue.isClosed;

  /// Ends the observers, rolls back open transactions, and waits for the writes in flight. Idempotent.
  ///
  /// The object from [open] closes the database for all isolates, and unlocks the folder before it completes.
  /// An object from [attach] or [openShared] only leaves the database.
  Future<void> close() {
    if (_isAttached) {
      store._rollBackAll();
    } else {
      _queue.post('database.close', const {});
    }
    return _queue.close();
  }
}

/// Names an open database of this process, for [Ditto.attach] in another isolate of the same group.
final class DittoHandle {
  const DittoHandle._(this._database, this._config);

  final int _database;
  final DittoConfig _config;
}

Future<Object?> _sendToProcess(String method, Fields arguments) async {
  await Ditto.init();
  return Queue.process.send(method, arguments);
}

/// Returns the value that the library calls [name], which it writes in another case.
T? _named<T extends Enum>(List<T> values, Object? name) =>
    values.where((value) => value.name.toLowerCase() == '$name'.toLowerCase()).firstOrNull;

/// Returns the library's name for a value.
String _nameOf(Enum value) => value.name[0].toUpperCase() + value.name.substring(1);

String _jsonOf(Uint8List cbor) => Queue.process.call('json.write', {'cbor': cbor})! as String;

Fields _parseJson(Object? json) =>
    decodeCbor(Queue.process.call('json.parse', {'json': json})! as Uint8List)! as Fields;

/// Throws an exception with [errorCode] if the metadata has no JSON.
String _metadataJson(Map<String, dynamic> metadata, String errorCode) {
  try {
    return jsonEncode(decodeCbor(encodeValue(metadata, errorCode).bytes));
  } on JsonUnsupportedObjectError catch (error) {
    throw DittoException(errorCode, 'The metadata cannot be converted to JSON: $error');
  }
}
