package io.ibid.bluez;

import io.ibid.peer.radio.gatt.GattProfile;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.annotations.DBusInterfaceName;
import org.freedesktop.dbus.exceptions.DBusExecutionException;
import org.freedesktop.dbus.interfaces.DBusInterface;
import org.freedesktop.dbus.interfaces.ObjectManager;
import org.freedesktop.dbus.interfaces.Properties;
import org.freedesktop.dbus.types.Variant;

/** The objects that bluetoothd calls. dbus-java needs public types, whose methods have the names on the bus. */
final class Exports {
    private Exports() {}

    @DBusInterfaceName("org.bluez.LEAdvertisement1")
    public interface AdvertisementCalls extends DBusInterface {
        void Release();
    }

    @DBusInterfaceName(Daemon.CHARACTERISTIC)
    public interface ReadCalls extends DBusInterface {
        byte[] ReadValue(Map<String, Variant<?>> options);
    }

    @DBusInterfaceName(Daemon.CHARACTERISTIC)
    public interface StreamCalls extends DBusInterface {
        void WriteValue(byte[] value, Map<String, Variant<?>> options);

        void StartNotify();

        void StopNotify();
    }

    public record Advertisement(String getObjectPath, Map<String, Variant<?>> properties, Runnable onReleased)
            implements AdvertisementCalls, Properties {
        @Override
        public void Release() {
            onReleased.run();
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <A> A Get(String type, String name) {
            return (A) Optional.ofNullable(properties.get(name))
                    .orElseThrow(() -> new DBusExecutionException("no property " + name));
        }

        @Override
        public <A> void Set(String type, String name, A value) {
            // BlueZ reports the TxPower that the controller has chosen, which Ibid does not need.
        }

        @Override
        public Map<String, Variant<?>> GetAll(String type) {
            return properties;
        }
    }

    /** Describes {@link GattProfile} to BlueZ. */
    public record Application(String getObjectPath) implements ObjectManager {
        String servicePath() {
            return getObjectPath + "/service";
        }

        String infoPath() {
            return servicePath() + "/info";
        }

        String streamPath() {
            return servicePath() + "/stream";
        }

        @Override
        public Map<DBusPath, Map<String, Map<String, Variant<?>>>> GetManagedObjects() {
            Map<String, Variant<?>> service =
                    Map.of("UUID", new Variant<>(GattProfile.SERVICE.toString()), "Primary", new Variant<>(true));
            return new TreeMap<>(Map.of(
                    new DBusPath(servicePath()), Map.of("org.bluez.GattService1", service),
                    new DBusPath(infoPath()), characteristic(GattProfile.INFO, "read"),
                    new DBusPath(streamPath()),
                            characteristic(GattProfile.STREAM, "write-without-response", "notify")));
        }

        private Map<String, Map<String, Variant<?>>> characteristic(UUID uuid, String... flags) {
            return Map.of(
                    Daemon.CHARACTERISTIC,
                    Map.of(
                            "UUID", new Variant<>(uuid.toString()),
                            "Service", new Variant<>(new DBusPath(servicePath())),
                            "Flags", new Variant<>(flags)));
        }
    }

    public record InfoCharacteristic(String getObjectPath, Acceptor acceptor) implements ReadCalls {
        @Override
        public byte[] ReadValue(Map<String, Variant<?>> options) {
            try {
                return acceptor.onInfoRead(deviceOf(options));
            } catch (IOException refused) {
                throw new DBusExecutionException(refused.getMessage(), refused);
            }
        }
    }

    public record StreamCharacteristic(String getObjectPath, Acceptor acceptor) implements StreamCalls {
        @Override
        public void WriteValue(byte[] value, Map<String, Variant<?>> options) {
            acceptor.onPiece(deviceOf(options), value);
        }

        /** BlueZ itself keeps the list of subscribers. */
        @Override
        public void StartNotify() {}

        @Override
        public void StopNotify() {}
    }

    private static String deviceOf(Map<String, Variant<?>> options) {
        return (String) Bus.plain(Objects.requireNonNull(options.get("device"), "the option device"));
    }
}
