package io.ibid.runtime.radio;

import io.ibid.core.env.LinkProfile;
import java.util.stream.Stream;

/** The radios that a database can use at the same time. */
public enum RadioKind {
    BLUETOOTH("bluetooth", "Bluetooth", LinkProfile.BLUETOOTH_LE),
    WIFI_AWARE("wifi-aware", "Wi-Fi Aware", LinkProfile.LAN);

    private final String transport;
    private final String title;
    private final LinkProfile profile;

    RadioKind(String transport, String title, LinkProfile profile) {
        this.transport = transport;
        this.title = title;
        this.profile = profile;
    }

    public static boolean isRadio(String transport) {
        return Stream.of(values()).anyMatch(kind -> kind.transport.equals(transport));
    }

    /**
     * Returns the name that serves as the transport of its links, the source of its candidates, and the scheme of their
     * addresses.
     */
    public String transport() {
        return transport;
    }

    /** Returns the radio's name in messages. */
    public String title() {
        return title;
    }

    public LinkProfile profile() {
        return profile;
    }
}
