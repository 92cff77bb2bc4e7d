package io.ibid.bench;

import java.util.Locale;

/** Whether lower or higher values are better. */
public enum Better {
    HIGHER,
    LOWER;

    /** Returns whether {@code value} is at least as good as {@code bound}. */
    public boolean reaches(double value, double bound) {
        return this == HIGHER ? value >= bound : value <= bound;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
