package io.ibid.peer.discovery;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The network interfaces that discovery may use in this process.
 *
 * @param names names of interfaces, or {@code loopback} for the loopback interface under any name; null allows all
 */
public record InterfaceFilter(@Nullable Set<String> names) {
    public static final String VARIABLE = "IBID_LAN_INTERFACES";
    public static final String PROPERTY = "ibid.lan.interfaces";

    private static final String LOOPBACK = "loopback";

    /** Reads the system property, or else the environment variable. */
    public static InterfaceFilter ofProcess() {
        return parse(System.getProperty(PROPERTY, System.getenv(VARIABLE)));
    }

    /** Parses {@code all}, {@code none}, or comma-separated names. A null or blank string means all. */
    public static InterfaceFilter parse(@Nullable String text) {
        if (text == null || text.isBlank() || text.strip().equals("all")) {
            return new InterfaceFilter(null);
        }
        return new InterfaceFilter(Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty() && !name.equals("none"))
                .collect(Collectors.toSet()));
    }

    public boolean allows(String name, boolean isLoopback) {
        return names == null || names.contains(name) || (isLoopback && names.contains(LOOPBACK));
    }

    public boolean allowsNone() {
        return names != null && names.isEmpty();
    }

    public boolean allowsOnlyLoopback() {
        return Set.of(LOOPBACK).equals(names);
    }
}
