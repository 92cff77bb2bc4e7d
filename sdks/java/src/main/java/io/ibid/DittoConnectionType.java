package io.ibid;

import io.ibid.runtime.sync.PresenceJson;
import java.util.stream.Stream;

/** How two peers are connected. */
public enum DittoConnectionType {
    BLUETOOTH("Bluetooth"),
    /** TCP over a network. */
    ACCESS_POINT("AccessPoint"),
    /** Wi-Fi Aware. */
    P2PWIFI("P2PWiFi"),
    WEBSOCKET("WebSocket");

    private final String text;

    DittoConnectionType(String text) {
        this.text = text;
    }

    /** Returns the name in JSON: {@code Bluetooth}, {@code AccessPoint}, {@code P2PWiFi} or {@code WebSocket}. */
    public String jsonName() {
        return text;
    }

    /** Returns the type of a transport that the engine names {@code tcp}, {@code websocket} and so on. */
    static DittoConnectionType of(String transport) {
        String name = PresenceJson.connectionType(transport);
        return Stream.of(values())
                .filter(type -> type.text.equals(name))
                .findAny()
                .orElseThrow();
    }
}
