package io.ibid.runtime.device;

import java.util.Map;

/** What the system collections report about the runtime and the disk of a database. Any thread. */
public interface Machine {
    /** Returns the name of the device, which the application may replace. */
    String name();

    /** Returns the operating system, as other peers show it. */
    String os();

    /** Returns where the database is kept: {@code files}, {@code opfs} or {@code memory}. */
    String storageKind();

    /** The language of the SDK. */
    String language();

    /** The operating system, with the processor or the browser. */
    String platform();

    /** The commit that the SDK was built from, or {@code unknown}. */
    String commit();

    int cores();

    long memoryBytes();

    /**
     * Bytes by their key in {@code system:system_info}, without those that the runtime does not reveal. May scan the
     * files.
     */
    Map<String, Long> diskUsage();
}
