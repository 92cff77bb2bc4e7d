import 'dart:async';
import 'dart:io';
import 'dart:math';
import 'dart:typed_data';

import 'package:ibid/ibid.dart';

import 'harness.dart';

/// The tests in which an app supplies all that a phone's host would.
final Tests platformTests = {
  'the platform is Linux': () async => expect(Ditto.currentPlatform, SupportedPlatform.linux),
  'the platform chooses the folder, and reports power and memory pressure': () async {
    await expectFailure('validation/invalid', () => DittoPlatform.setRootDirectory('relative'));
    final former = Ditto.defaultRootDirectory;
    await DittoPlatform.setRootDirectory(pathOf('root'));
    final ditto = await open(const DittoConfig(databaseID: 'shop'));
    await DittoPlatform.setRootDirectory(former);
    expect(ditto.absolutePersistenceDirectory, pathOf('root/ditto-shop'));
    await ditto.insert('a');
    DittoPowerState.values.forEach(ditto.platform.setPowerState);
    await DittoPlatform.trimMemory();
    expect(await ditto.ids(), ['a']);
  },
  'two databases meet through the discovery of the platform': () async {
    final (galley, cabin) = (await _openPeer('galley'), await _openPeer('cabin'));
    final (first, second) = (_Bulletin(), _Bulletin());
    galley.platform.useDiscovery(first..other = second);
    cabin.platform.useDiscovery(second..other = first);
    await expectFailure('validation/invalid', () => cabin.platform.useDiscovery(_Bulletin()));
    await _syncCar(cabin, galley, (config) => config.peerToPeer.lan.isEnabled = true);
    await until(() => second.plan?.isActive ?? false);
    expect(second.plan!.services.map((service) => (service.network, service.port > 0)), [('home', true)]);
    cabin.sync.stop();
    await until(() => !second.plan!.isActive && second.plan!.services.isEmpty);
    await cabin.close();
    expect(second.plan, null);
  },
  'two databases sync through the radio of the platform, and resume after a suspension': () async {
    final (galley, cabin) = (await _openPeer('galley'), await _openPeer('cabin'));
    final (first, second) = (_Radio(), _Radio());
    galley.platform.useRadio(first..other = second);
    cabin.platform.useRadio(second..other = first);
    await expectFailure('validation/invalid', () => cabin.platform.useRadio(_Radio()));
    await _syncCar(cabin, galley, (config) => config.peerToPeer.bluetoothLE.isEnabled = true);
    expect((second.settings.advertisementPower, second.settings.mtuRequest), (DittoAdvertisementLevel.medium, 517));

    cabin.platform.setPowerState(DittoPowerState.suspended);
    for (final link in first.links) {
      link.close();
    }
    await cabin.insert('b');
    cabin.platform.setPowerState(DittoPowerState.foreground);
    await _untilCarsAre(2, galley);

    final conditions = <String>[];
    cabin.observeTransportConditions((event) => conditions.add(event.condition));
    second.listener!.reportProblems([(kind: DittoRadioProblemKind.switchedOff, cause: 'Off.', remedy: 'Turn it on.')]);
    await until(() => conditions.contains('BleDisabled'));

    galley.sync.stop();
    await cabin.close();
    await until(() => first.listener == null && second.listener == null);
    expect([...first.links, ...second.links].every((link) => link.isClosed), true);
  },
};

/// Opens a database with a shared key, without which it finds no peers.
Future<Ditto> _openPeer(String name) {
  final key = Platform.environment['IBID_TEST_SHARED_KEY'] ?? (throw StateError('IBID_TEST_SHARED_KEY is not set'));
  return open(configOf(name).copyWith(connect: DittoConfigConnectSmallPeersOnly(privateKey: key)));
}

/// Sends a car that needs several writes of a radio.
Future<void> _syncCar(Ditto sender, Ditto receiver, void Function(TransportConfig config) enableTransport) async {
  final random = Random(1);
  final car = {'_id': 'a', 'photo': Uint8List.fromList(List.generate(100000, (_) => random.nextInt(256)))};
  await sender.store.execute('INSERT INTO cars DOCUMENTS (:car)', arguments: {'car': car});
  for (final ditto in [sender, receiver]) {
    ditto
      ..updateTransportConfig(enableTransport)
      ..sync.registerSubscription('SELECT * FROM cars')
      ..sync.start();
  }
  await _untilCarsAre(1, receiver);
}

Future<void> _untilCarsAre(int count, Ditto ditto) =>
    ditto.store.registerObserver(allCars).changes.firstWhere((cars) => cars.items.length == count);

/// One of two discoveries on loopback, which see each other's services whenever a plan changes.
final class _Bulletin implements DittoDiscovery {
  late final _Bulletin other;
  DittoDiscoveryPlan? plan;
  DittoDiscoveryListener? _listener;

  @override
  void open(DittoDiscoveryListener listener) {
    _listener = listener;
    listener.setNetworks([
      (name: 'home', addresses: ['127.0.0.1']),
    ]);
  }

  @override
  void update(DittoDiscoveryPlan plan) {
    this.plan = plan;
    _browse();
    other._browse();
  }

  @override
  void close() => plan = _listener = null;

  void _browse() {
    for (final (:network, :name, :attributes, port: _) in other.plan?.services ?? <DittoDiscoveryService>[]) {
      _listener?.found(network: network, name: name, attributes: attributes, lifetime: const Duration(minutes: 10));
    }
  }
}

/// One of two radios, which hear each other 10 times a second.
final class _Radio implements DittoRadio {
  late final _Radio other;
  late DittoRadioSettings settings;
  DittoRadioListener? listener;
  final List<_Link> links = [];
  Uint8List _advertisement = Uint8List(0);
  DittoScanMode _mode = DittoScanMode.off;
  Timer? _broadcasts;

  @override
  void open(DittoRadioSettings settings, DittoRadioListener listener) {
    this.settings = settings;
    this.listener = listener..reportProblems([]);
    _broadcasts = Timer.periodic(const Duration(milliseconds: 100), (_) {
      if (_advertisement.isNotEmpty && other._mode != DittoScanMode.off) {
        other.listener?.saw('other', _advertisement, rssi: -50);
      }
    });
  }

  @override
  void advertise(Uint8List advertisement) => _advertisement = advertisement;

  @override
  void scan(DittoScanMode mode) => _mode = mode;

  @override
  Future<DittoRadioLink> dial(String address, Future<void> cancelled) async {
    expect(address, 'other');
    final acceptor = other.listener ?? (throw StateError('The other radio is closed'));
    final (near, far) = (_Link(), _Link());
    links.add(near..other = far);
    other.links.add(far..other = near);
    acceptor.accepted(far);
    return near;
  }

  @override
  void close() {
    _broadcasts?.cancel();
    listener = null;
  }
}

final class _Link implements DittoRadioLink {
  late final _Link other;
  bool isClosed = false;
  final StreamController<Uint8List> _arrivals = StreamController();

  @override
  Stream<Uint8List> get incoming => _arrivals.stream;

  @override
  Future<void> write(Uint8List bytes) async => other._arrivals.add(bytes);

  @override
  void close() {
    isClosed = true;
    unawaited(_arrivals.close());
    unawaited(other._arrivals.close());
  }
}
