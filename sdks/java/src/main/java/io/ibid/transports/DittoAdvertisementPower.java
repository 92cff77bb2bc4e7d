package io.ibid.transports;

/** The transmit power of Bluetooth LE advertisements. More power reaches farther, and costs more battery. */
public enum DittoAdvertisementPower {
    VERY_LOW,
    LOW,
    MEDIUM,
    HIGH
}
