package io.ibid.bench.links;

/**
 * The link that a {@link ShapingRelay} imitates.
 *
 * @param bytesPerSecond of each direction, for all connections together
 * @param delayMs of each direction
 * @param stallMs how long the link carries nothing, every five seconds
 * @param breakPeriodMs the time between two breaks of all connections; 0 for none
 */
public record Shape(long bytesPerSecond, long delayMs, long stallMs, long breakPeriodMs) {
    private static final long DELAY_MS = 20;

    /** Returns a link with a delay of 20 ms that never stalls or breaks. */
    public static Shape steady(long bytesPerSecond) {
        return new Shape(bytesPerSecond, DELAY_MS, 0, 0);
    }

    public Shape breakingEvery(long periodMs) {
        return new Shape(bytesPerSecond, delayMs, stallMs, periodMs);
    }
}
