package io.ibid.peer.runtime;

import io.ibid.runtime.device.Machine;
import io.ibid.runtime.version.Release;
import java.io.File;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** This JVM, and the directory of a database. */
record JvmMachine(Path directory, boolean isInMemory) implements Machine {
    @Override
    public String name() {
        return Device.name();
    }

    @Override
    public String os() {
        return Device.operatingSystem();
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
        String system = Device.operatingSystem().equals("Android") ? "Android" : System.getProperty("os.name");
        return system + " " + System.getProperty("os.arch");
    }

    @Override
    public String commit() {
        return Release.commit();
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
