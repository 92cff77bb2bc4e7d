package io.ibid;

/** Receives the disk usage of a database. */
@FunctionalInterface
public interface DittoDiskUsageCallback {
    void onDiskUsageChanged(DittoDiskUsageItem usage) throws Exception;
}
