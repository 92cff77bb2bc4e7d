package io.ibid.bridge.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.radio.gatt.GattProfile;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.annotations.DBusInterfaceName;
import org.freedesktop.dbus.connections.base.AbstractConnectionBase;
import org.freedesktop.dbus.connections.impl.DBusConnection;
import org.freedesktop.dbus.connections.impl.DBusConnectionBuilder;
import org.freedesktop.dbus.interfaces.DBusInterface;
import org.freedesktop.dbus.interfaces.ObjectManager;
import org.freedesktop.dbus.interfaces.Properties;
import org.freedesktop.dbus.types.UInt16;
import org.freedesktop.dbus.types.Variant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image's BlueZ driver on a private bus, on which this test plays bluetoothd. The program has namespaces of its
 * own, with a folder for an adapter and without a network.
 */
@Tag("long")
public class ImageBluezTest {
    private static final String ADAPTER = "/org/bluez/hci0";
    private static final DBusPath DEVICE = new DBusPath(ADAPTER + "/dev_00_00_00_00_00_02");
    private static final String WITH_ADAPTER =
            "mount -t tmpfs classes /sys/class && mkdir -p /sys/class/bluetooth/hci0 && exec \"$0\"";

    private final Queue<Call> received = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path folder;

    private record Call(String method, String sender, String path) {}

    @DBusInterfaceName("org.bluez.Adapter1")
    public interface Scanning extends DBusInterface {
        void SetDiscoveryFilter(Map<String, Variant<?>> filter);

        void StartDiscovery();
    }

    @DBusInterfaceName("org.bluez.GattManager1")
    public interface Applications extends DBusInterface {
        void RegisterApplication(DBusPath path, Map<String, Variant<?>> options);
    }

    @DBusInterfaceName("org.bluez.LEAdvertisingManager1")
    public interface Advertisements extends DBusInterface {
        void RegisterAdvertisement(DBusPath path, Map<String, Variant<?>> options);
    }

    @DBusInterfaceName("org.bluez.GattCharacteristic1")
    public interface Characteristic extends DBusInterface {
        byte[] ReadValue(Map<String, Variant<?>> options);

        void WriteValue(byte[] value, Map<String, Variant<?>> options);

        void StartNotify();
    }

    public record Adapter(String getObjectPath, Queue<Call> received)
            implements Scanning, Applications, Advertisements {
        private void note(String method, String path) {
            received.add(new Call(method, AbstractConnectionBase.getCallInfo().getSource(), path));
        }

        @Override
        public void SetDiscoveryFilter(Map<String, Variant<?>> filter) {}

        @Override
        public void StartDiscovery() {
            note("StartDiscovery", "");
        }

        @Override
        public void RegisterApplication(DBusPath path, Map<String, Variant<?>> options) {
            note("RegisterApplication", path.getPath());
        }

        @Override
        public void RegisterAdvertisement(DBusPath path, Map<String, Variant<?>> options) {
            note("RegisterAdvertisement", path.getPath());
        }
    }

    /** Has a property of each type that BlueZ uses. */
    public record Root(String getObjectPath) implements ObjectManager {
        @Override
        public Map<DBusPath, Map<String, Map<String, Variant<?>>>> GetManagedObjects() {
            Map<String, Variant<?>> adapter = Map.of(
                    "Powered", new Variant<>(true),
                    "Address", new Variant<>("00:00:00:00:00:01"),
                    "UUIDs", new Variant<>(new String[] {GattProfile.SERVICE.toString()}));
            Map<String, Variant<?>> device = Map.of(
                    "RSSI", new Variant<>((short) -60),
                    "Adapter", new Variant<>(new DBusPath(ADAPTER)),
                    "Includes", new Variant<>(List.of(new DBusPath(ADAPTER)), "ao"),
                    "ManufacturerData",
                            new Variant<>(Map.of(new UInt16(76), new Variant<>(new byte[] {1, 2})), "a{qv}"));
            return Map.of(
                    new DBusPath(ADAPTER),
                    Map.of("org.bluez.Adapter1", adapter, "org.bluez.GattManager1", Map.of()),
                    DEVICE,
                    Map.of("org.bluez.Device1", device));
        }
    }

    protected Path archive() throws Exception {
        return CallsProgram.archive();
    }

    @Test
    protected void the_image_advertises_scans_and_serves_gatt() throws Exception {
        Path calls = CallsProgram.build(archive(), folder);
        String address = "unix:path=" + folder.resolve("bus");
        Process bus = startBus(address);
        Process app = null;
        try (DBusConnection bluez =
                DBusConnectionBuilder.forAddress(address).withShared(false).build()) {
            bluez.exportObject(new Root("/"));
            bluez.exportObject(new Adapter(ADAPTER, received));
            bluez.requestBusName("org.bluez");
            app = startApp(calls, address);

            await("StartDiscovery");
            Call advertisement = await("RegisterAdvertisement");
            Map<String, Variant<?>> advertised = bluez.getRemoteObject(
                            advertisement.sender(), advertisement.path(), Properties.class)
                    .GetAll("org.bluez.LEAdvertisement1");
            assertThat(advertised.get("ServiceData").toString()).contains(GattProfile.SERVICE.toString());
            checkGatt(bluez, await("RegisterApplication"));
            Wait.until(this::output, text -> text.contains("socket failed: Address family not supported"));

            Properties.PropertiesChanged off = new Properties.PropertiesChanged(
                    ADAPTER, "org.bluez.Adapter1", Map.of("Powered", new Variant<>(false)), List.of());
            bluez.sendMessage(off);
            awaitTransportsInfo(app, "switched off");
            assertThat(output()).doesNotContain("SLF4J", "Exception in thread", "MissingReflection");
        } finally {
            if (app != null) {
                app.destroyForcibly().waitFor();
            }
            bus.destroyForcibly().waitFor();
        }
    }

    private static void checkGatt(DBusConnection bluez, Call application) throws Exception {
        String service = application.path() + "/service";
        assertThat(bluez.getRemoteObject(application.sender(), application.path(), ObjectManager.class)
                        .GetManagedObjects()
                        .keySet())
                .contains(new DBusPath(service + "/info"), new DBusPath(service + "/stream"));
        Map<String, Variant<?>> options =
                Map.of("device", new Variant<>(DEVICE), "mtu", new Variant<>(new UInt16(517)));
        byte[] info = bluez.getRemoteObject(application.sender(), service + "/info", Characteristic.class)
                .ReadValue(options);
        assertThat(GattProfile.psm(info)).isEqualTo(GattProfile.NO_PSM);
        Characteristic stream = bluez.getRemoteObject(application.sender(), service + "/stream", Characteristic.class);
        stream.StartNotify();
        stream.WriteValue(new byte[20], options);
    }

    private Call await(String method) {
        return Wait.explained(this::output)
                .untilValue(
                        () -> received.stream()
                                .filter(call -> call.method().equals(method))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private void awaitTransportsInfo(Process app, String wanted) {
        Wait.explained(this::output).everyMs(200).untilTrue(() -> {
            app.outputWriter(UTF_8)
                    .append(CallsProgram.execute("SELECT * FROM system:transports_info"))
                    .flush();
            return output().contains(wanted);
        });
    }

    private String output() throws IOException {
        return Files.readString(folder.resolve("app.log"));
    }

    private Process startApp(Path calls, String address) throws Exception {
        String key = Base64.getEncoder()
                .encodeToString(CertificateAuthority.newKeyPair().getPrivate().getEncoded());
        Process app = Command.of(Programs.require("unshare"), "--map-current-user", "--keep-caps", "--mount", "--net")
                .arguments("sh", "-c", WITH_ADAPTER, calls)
                .with("DBUS_SYSTEM_BUS_ADDRESS", address)
                .with("IBID_BLUETOOTH_ADAPTER", "hci0")
                .outputTo(folder.resolve("app.log"))
                .start();
        Writer requests = app.outputWriter(UTF_8);
        String connect = ", \"connect\": {\"mode\": \"smallPeersOnly\", \"privateKey\": \"" + key + "\"}";
        requests.write(CallsProgram.open(folder.resolve("data"), connect) + "sync.start {}\n");
        requests.flush();
        return app;
    }

    private Process startBus(String address) throws IOException {
        Path config = Files.writeString(folder.resolve("bus.conf"), """
                <busconfig>
                  <listen>%s</listen>
                  <policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
                </busconfig>
                """.formatted(address));
        Process daemon = Command.of(Programs.require("dbus-daemon"), "--config-file=" + config, "--print-address")
                .errorsTo(folder.resolve("bus.log"))
                .start();
        assertThat(daemon.inputReader(UTF_8).readLine()).startsWith(address);
        return daemon;
    }
}
