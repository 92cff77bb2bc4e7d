package io.ibid.core.sync.subscription;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How urgently a receiver wants the backfill of a subscription, most urgent first. Remote peers never learn it. */
public enum Priority {
    HIGH,
    NORMAL,
    LOW,
    BULK;

    /** The values of {@link #text}, for error messages. */
    public static final String CHOICES = "'high', 'normal', 'low' or 'bulk'";

    /** Returns the priority with this {@link #text} in any case, or null if there is none. */
    public static @Nullable Priority named(String text) {
        for (Priority priority : values()) {
            if (priority.name().equalsIgnoreCase(text)) {
                return priority;
            }
        }
        return null;
    }

    /** Returns the name that calls and system collections use. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isMoreUrgentThan(Priority other) {
        return ordinal() < other.ordinal();
    }
}
