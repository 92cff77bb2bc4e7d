package io.ibid.web.device;

import io.ibid.core.memory.MemoryUse;
import io.ibid.core.value.Value;
import io.ibid.runtime.device.Machine;
import io.ibid.web.disk.DatabaseFolder;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The browser or the Node process.
 *
 * @param description {@code name}, {@code os}, {@code platform} and {@code cores}, as the page has found them
 */
public record HostMachine(Value.Struct description, DatabaseFolder folder) implements Machine {
    @Override
    public String name() {
        return text("name");
    }

    @Override
    public String os() {
        return text("os");
    }

    @Override
    public String storageKind() {
        return folder.kind();
    }

    @Override
    public String language() {
        return "JavaScript";
    }

    @Override
    public String platform() {
        return text("platform");
    }

    @Override
    public String commit() {
        return "unknown";
    }

    @Override
    public int cores() {
        return description.get("cores") instanceof Value.Int(long cores) ? (int) cores : 1;
    }

    /** What the database has taken of its budget. A worker cannot measure its heap. */
    @Override
    public long memoryBytes() {
        long bytes = 0;
        for (MemoryUse use : MemoryUse.values()) {
            bytes += folder.memory().of(use).usedBytes();
        }
        return bytes;
    }

    @Override
    public Map<String, Long> diskUsage() {
        Map<String, Long> usage = new LinkedHashMap<>();
        usage.put("fs_usage_total", folder.usedBytes());
        usage.put("fs_usage_store", folder.storeBytes());
        usage.put("fs_usage_attachment", folder.attachmentBytes());
        return usage;
    }

    private String text(String name) {
        return description.get(name) instanceof Value.Text(String text) ? text : "Generic";
    }
}
