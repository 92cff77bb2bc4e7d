package io.ibid.peer.runtime;

import io.ibid.core.mesh.PeerDescription;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.device.DeviceName;
import io.ibid.runtime.device.Machine;
import io.ibid.runtime.version.Release;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** This JVM, and the directory of a database. */
public record JvmMachine(Path directory, boolean isInMemory) implements Machine {
    /**
     * Returns the description of a peer in this process.
     *
     * @param metadata a JSON object
     */
    public static PeerDescription described(String deviceName, String metadata) {
        return new PeerDescription(deviceName, operatingSystem(), Release.VERSION, metadata);
    }

    public static String operatingSystem() {
        return Host.current().operatingSystem();
    }

    /** Returns the machine's name, from the platform, the environment or the operating system. */
    public static String hostName() {
        String given = Host.current().deviceName();
        if (given != null) {
            return DeviceName.shortened(given);
        }
        for (String variable : new String[] {"HOSTNAME", "COMPUTERNAME"}) {
            String name = System.getenv(variable);
            if (name != null && !name.isBlank()) {
                return DeviceName.shortened(name);
            }
        }
        return DeviceName.shortened(systemName(Path.of("/etc/hostname"), Path.of("/proc/sys/kernel/hostname")));
    }

    /**
     * Returns the first name in the files. Without one, as on macOS, returns the output of {@code uname -n}.
     * {@code InetAddress.getLocalHost} would look the name up, which takes seconds without a network.
     */
    static String systemName(Path... hostnameFiles) {
        try {
            String name = "";
            for (Path file : hostnameFiles) {
                if (name.isEmpty() && Files.exists(file)) {
                    name = Files.readString(file).strip();
                }
            }
            if (name.isEmpty()) {
                Process uname = new ProcessBuilder("uname", "-n")
                        .redirectError(new File("/dev/null"))
                        .start();
                try (InputStream out = uname.getInputStream()) {
                    name = new String(out.readAllBytes(), StandardCharsets.UTF_8)
                            .strip()
                            .replaceFirst("\\.local$", "");
                }
            }
            return name.isEmpty() ? operatingSystem() : name;
        } catch (IOException | OutOfMemoryError notUnixOrNoThread) {
            return operatingSystem();
        }
    }

    @Override
    public String name() {
        return hostName();
    }

    @Override
    public String os() {
        return operatingSystem();
    }

    @Override
    public String storageKind() {
        return isInMemory ? "memory" : "files";
    }

    @Override
    public String language() {
        return "Java";
    }

    /** Android's {@code os.name} is Linux. */
    @Override
    public String platform() {
        String system = operatingSystem().equals("Android") ? "Android" : System.getProperty("os.name");
        return system + " " + System.getProperty("os.arch");
    }

    @Override
    public String commit() {
        return System.getProperty("ibid.commit", Release.commit()); // the launcher of a checkout sets it
    }

    @Override
    public int cores() {
        return Runtime.getRuntime().availableProcessors();
    }

    @Override
    public long memoryBytes() {
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    @Override
    public Map<String, Long> diskUsage() {
        Map<String, Long> usage = new LinkedHashMap<>();
        usage.put("fs_usage_total", bytes(directory));
        usage.put("fs_usage_store", bytes(directory.resolve("ditto_store")));
        usage.put("fs_usage_replication", bytes(directory.resolve("ditto_replication")));
        usage.put("fs_usage_attachment", bytes(directory.resolve("ditto_attachments")));
        usage.put("fs_usage_auth", bytes(directory.resolve("ditto_auth")));
        File device = directory.toFile(); // Android refuses Files.getFileStore
        long totalBytes = device.getTotalSpace();
        if (totalBytes > 0) {
            usage.put("fs_device_available", device.getUsableSpace());
            usage.put("fs_device_total", totalBytes);
        }
        return usage;
    }

    private static long bytes(Path folder) {
        return DiskUsage.of(folder).bytes();
    }
}
