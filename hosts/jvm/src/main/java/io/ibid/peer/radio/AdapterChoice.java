package io.ibid.peer.radio;

import org.jspecify.annotations.Nullable;

/**
 * The Bluetooth adapter that this process may use through a driver on the class path.
 *
 * @param name such as {@code hci1}, or {@code none}; null allows any
 */
public record AdapterChoice(@Nullable String name) {
    public static final String VARIABLE = "IBID_BLUETOOTH_ADAPTER";
    public static final String PROPERTY = "ibid.bluetooth.adapter";

    /** Reads the system property, or else the environment variable. */
    public static AdapterChoice ofProcess() {
        String text = System.getProperty(PROPERTY, System.getenv(VARIABLE));
        return new AdapterChoice(text == null || text.isBlank() || text.strip().equals("any") ? null : text.strip());
    }

    public boolean allowsNone() {
        return "none".equals(name);
    }
}
