part of '../ibid.dart';

/// Which database to open, and how it connects to others.
final class DittoConfig {
  /// Creates a configuration. By default the database is in the folder `ditto-` and its id, and has no server.
  const DittoConfig({
    this.databaseID = defaultDatabaseID,
    this.connect = const DittoConfigConnectSmallPeersOnly(),
    this.persistenceDirectory,
    this.encryptionKey,
    this.systemParameters,
  });

  /// The id of a configuration that names none.
  static const String defaultDatabaseID = '00000000-0000-0000-0000-000000000000';

  /// The id that all peers of the database share: 1 to 64 letters, digits, underscores and hyphens.
  final String databaseID;

  /// Whether the device logs in at a server, or syncs only with other devices.
  final DittoConfigConnect connect;

  /// The database's folder. A relative one lies in [Ditto.defaultRootDirectory].
  final String? persistenceDirectory;

  /// The 32 bytes with which the folder is encrypted, or null for a plain one.
  final Uint8List? encryptionKey;

  /// Settings by name, which take effect before the database opens.
  final Map<String, dynamic>? systemParameters;

  /// Returns a configuration in which the given fields are replaced.
  DittoConfig copyWith({
    String? databaseID,
    DittoConfigConnect? connect,
    String? persistenceDirectory,
    Uint8List? encryptionKey,
    Map<String, dynamic>? systemParameters,
  }) => DittoConfig(
    databaseID: databaseID ?? this.databaseID,
    connect: connect ?? this.connect,
    persistenceDirectory: persistenceDirectory ?? this.persistenceDirectory,
    encryptionKey: encryptionKey ?? this.encryptionKey,
    systemParameters: systemParameters ?? this.systemParameters,
  );

  Fields get _location => {'databaseID': databaseID, 'directory': persistenceDirectory};

  Fields get _options => {
    ..._location,
    'callsVersion': 1,
    'language': 'Dart',
    'connect': connect._fields,
    'encryptionKey': encryptionKey,
    'systemParameters': systemParameters,
  };
}

/// The way in which a device proves that it belongs to the database.
sealed class DittoConfigConnect {
  const DittoConfigConnect();

  Fields get _fields;
}

/// The device logs in at a server, and syncs with it and with the other devices that have logged in there.
final class DittoConfigConnectServer extends DittoConfigConnect {
  /// Creates the configuration for the server at [url].
  const DittoConfigConnectServer({required this.url, this.serverCaFile});

  /// The server's address, such as `https://sync.example.com`.
  final String url;

  /// The path of a PEM file with the authority that has signed the server's certificate, if the system lacks that.
  final String? serverCaFile;

  @override
  Fields get _fields => {'mode': 'server', 'url': url, 'serverCaFile': serverCaFile};
}

/// The device syncs only with other devices.
final class DittoConfigConnectSmallPeersOnly extends DittoConfigConnect {
  /// Creates the configuration for the devices that share [privateKey].
  const DittoConfigConnectSmallPeersOnly({this.privateKey});

  /// The shared key, in base64 or PEM. Without one, peers connect only on loopback addresses.
  final String? privateKey;

  @override
  Fields get _fields => {'mode': 'smallPeersOnly', 'privateKey': privateKey};
}
