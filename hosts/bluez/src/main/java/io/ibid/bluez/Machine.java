package io.ibid.bluez;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locations of the system's files and its D-Bus.
 *
 * @param system as in the property {@code os.name}
 */
record Machine(String system, Path root, String busAddress) {
    static Machine local() {
        return new Machine(
                System.getProperty("os.name"),
                Path.of("/"),
                System.getenv().getOrDefault("DBUS_SYSTEM_BUS_ADDRESS", "unix:path=/var/run/dbus/system_bus_socket"));
    }

    boolean isLinux() {
        return system.equals("Linux");
    }

    /** Returns whether the kernel has the named adapter, or any adapter if the name is null. */
    boolean hasAdapter(@Nullable String name) {
        String[] names = root.resolve("sys/class/bluetooth").toFile().list();
        return names != null
                && (name == null ? names.length > 0 : List.of(names).contains(name));
    }

    /** Returns null if this process cannot read the file. */
    @Nullable
    String read(String file) {
        try {
            return Files.readString(Path.of(root.toString(), file));
        } catch (IOException unreadable) {
            return null;
        }
    }
}
