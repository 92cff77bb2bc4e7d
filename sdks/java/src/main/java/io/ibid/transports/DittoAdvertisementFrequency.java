package io.ibid.transports;

/**
 * How often a Bluetooth LE advertisement is sent. At a higher frequency a device is found sooner, and uses more
 * battery.
 */
public enum DittoAdvertisementFrequency {
    LOW,
    MEDIUM,
    HIGH
}
