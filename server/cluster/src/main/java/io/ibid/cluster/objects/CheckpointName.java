package io.ibid.cluster.objects;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a checkpoint. Names sort from the oldest state to the newest.
 *
 * @param offset the first offset of the log that a replay on top of the checkpoint needs
 * @param createdAtMs the time on the writer's clock, which is used only to schedule the next checkpoint
 * @param random distinguishes the checkpoints of two servers
 */
record CheckpointName(long offset, long createdAtMs, int random) implements Comparable<CheckpointName> {
    private static final Pattern FORMAT = Pattern.compile("(\\d{18})-(\\d{1,18})-([0-9a-f]{8})");
    private static final Comparator<CheckpointName> ORDER = Comparator.comparingLong(CheckpointName::offset)
            .thenComparingLong(CheckpointName::createdAtMs)
            .thenComparingInt(CheckpointName::random);

    static CheckpointName create(long offset) {
        return new CheckpointName(
                offset, System.currentTimeMillis(), ThreadLocalRandom.current().nextInt());
    }

    /** Parses a name. The result is empty for a name that this version does not write. */
    static Optional<CheckpointName> parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        return parts.matches()
                ? Optional.of(new CheckpointName(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Integer.parseUnsignedInt(parts.group(3), 16)))
                : Optional.empty();
    }

    @Override
    public int compareTo(CheckpointName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%018d-%d-%08x", offset, createdAtMs, random);
    }
}
