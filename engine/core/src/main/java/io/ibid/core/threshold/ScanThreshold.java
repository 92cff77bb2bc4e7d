package io.ibid.core.threshold;

/**
 * Thresholds of the radio scheduler, which decides when a radio scans, and which of the devices that it hears may be
 * dialed.
 */
public enum ScanThreshold implements Threshold {
    /**
     * Devices that are remembered. A further one replaces the one that has been unheard for longest, unless that is in
     * range.
     */
    HEARD_DEVICES(Range.limit(256)),
    /** Radio addresses of one device that are remembered because their dials have failed. */
    FAILED_HANDLES(Range.limit(16)),
    /** The time of listening after which an unheard device is out of range. */
    UNHEARD_MS(Range.limit(10_000)),
    /** The time for which a device that is out of range is remembered, for a diagnosis. */
    OUT_OF_RANGE_MS(Range.limit(600_000)),
    /**
     * A device that returns within this time does not count as new. A device that alternates between credentials is
     * unheard for this long.
     */
    FLICKER_MS(Range.limit(60_000)),
    /** The age up to which a sighting justifies a dial. In a low-power scan, ten times as much justifies a search. */
    FRESH_SIGHTING_MS(Range.limit(3_000)),
    /** The time for which the device with the larger key prefix leaves the dial to the other. */
    YIELD_MS(Range.limit(5_000)),
    /** The time without a new device or a change of neighbors after which a low-power scan suffices. */
    SETTLED_MS(Range.limit(30_000)),
    /** The longest life of an advertisement. */
    ADVERTISEMENT_MS(Range.limit(300_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ScanThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
