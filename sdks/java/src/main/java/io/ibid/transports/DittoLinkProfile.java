package io.ibid.transports;

/**
 * How sync uses a {@link DittoStreamTransport}. Give both ends the same profile. The constants are in order of
 * preference: two peers with several links use only the best one that works.
 */
public enum DittoLinkProfile {
    /** Like TCP: frames of 16 KiB and more, and a link that is silent for 12 s counts as dead. */
    LAN,
    /** Like {@link #LAN}, but used only while there is no such link. */
    WEBSOCKET,
    /**
     * For radios and serial lines: packets of about 512 bytes, larger batches, and a link that is silent for 30 s
     * counts as dead.
     */
    BLUETOOTH_LE
}
