part of '../ibid.dart';

/// The platforms of Ditto's API, for [Ditto.currentPlatform]. Ibid has no library for phones or browsers.
enum SupportedPlatform {
  /// A browser.
  web,

  /// Android.
  android,

  /// iOS.
  ios,

  /// macOS.
  macos,

  /// Linux.
  linux,

  /// Windows.
  windows,
}

/// How much the system lets the app run.
enum DittoPowerState {
  /// The user sees the app.
  foreground,

  /// The app runs unseen.
  background,

  /// The system lets the app run only now and then.
  suspended,
}

/// Takes what the library cannot find out by itself on a phone: folders, power, memory, networks and radios.
final class DittoPlatform {
  DittoPlatform._(this._queue, this._settings);

  final Queue _queue;
  final Settings _settings;

  /// Sets the parent of default and relative folders, for the databases that open later. The path must be absolute.
  static Future<void> setRootDirectory(String path) => _sendToProcess('process.setRootDirectory', {'path': path});

  /// Empties the caches of all databases, because memory is short.
  static Future<void> trimMemory() => _sendToProcess('process.trimMemory', const {});

  /// Lengthens the backoff of dials and logins to at most 1 minute in the background, and 15 while suspended.
  void setPowerState(DittoPowerState state) => _settings.set('device.setPowerState', {'state': _nameOf(state)});

  /// Replaces mDNS with a discovery of the app's own, until the [Ditto] closes. A second one is rejected.
  void useDiscovery(DittoDiscovery discovery) {
    final plans = _DiscoveryAdapter(_queue, discovery);
    try {
      discovery.open(DittoDiscoveryListener._(_queue));
    } on Object {
      plans.cancel();
      rethrow;
    }
  }

  /// Replaces the library's driver of a radio, until the [Ditto] closes. A second one of a kind is rejected.
  void useRadio(DittoRadio radio, {DittoRadioKind kind = DittoRadioKind.bluetooth}) =>
      _RadioAdapter(_queue, radio, kind);
}
