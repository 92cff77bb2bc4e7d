package io.ibid.runtime.device;

import java.util.Map;

/** The runtime and the disk of a database, as presence and the system collections report them. Any thread. */
public interface Machine {
    /** Returns the name of the device, which the application may replace. */
    String name();

    /** Returns the operating system, as other peers show it. */
    String os();

    /** Returns where the database is kept: {@code files}, {@code opfs} or {@code memory}. */
    String storageKind();

    /** Returns the language of the SDK. */
    String language();

    /** Returns the operating system, with the processor or the browser. */
    String platform();

    /** Returns the commit that the SDK was built from, or {@code unknown}. */
    String commit();

    int cores();

    long memoryBytes();

    /**
     * Returns sizes in bytes by their key in {@code system:system_info}, without those that the runtime does not
     * reveal. It may scan the files.
     */
    Map<String, Long> diskUsage();
}
