package io.ibid.core.query.data;

import io.ibid.core.list.ListIntent;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;

/** One change to one field of a document, with its operand evaluated. The path never begins with {@code _id}. */
public sealed interface Modification {

    Path path();

    /** Returns {@link UnreadValues#NONE} unless the write is part of a save. */
    default UnreadValues unread() {
        return UnreadValues.NONE;
    }

    /**
     * Assigns a value, which is never MISSING. An object that is assigned to a MAP is merged into it.
     *
     * @param isArgument whether the app has passed the value, whose integers may then be whole floats of JavaScript
     * @param intent {@link ListIntent#NONE} unless the field is a LIST
     */
    record Set(Path path, Value value, boolean isArgument, ListIntent intent, UnreadValues unread)
            implements Modification {
        public Set(Path path, Value value, boolean isArgument, ListIntent intent) {
            this(path, value, isArgument, intent, UnreadValues.NONE);
        }

        public Set(Path path, Value value, boolean isArgument) {
            this(path, value, isArgument, ListIntent.NONE);
        }

        public Set(Path path, Value value) {
            this(path, value, false);
        }

        public Set withValue(Value other) {
            return new Set(path, other, isArgument, intent, unread);
        }
    }

    /** Removes the field, and a map with all its children. */
    record Unset(Path path, UnreadValues unread) implements Modification {
        public Unset(Path path) {
            this(path, UnreadValues.NONE);
        }
    }

    /** Adds to a COUNTER. An absent field becomes a COUNTER. */
    record Increment(Path path, long amount) implements Modification {}

    /** Sets a COUNTER, and discards the increments that this write has not seen. */
    record Restart(Path path, long value) implements Modification {}

    /** Adds to a PN_COUNTER; the amount is an integer or a float. */
    record PnIncrement(Path path, Value amount) implements Modification {}

    /** {@code -> default()}: writes null to a REGISTER and {@code {}} to a MAP, and fails for the other types. */
    record Default(Path path) implements Modification {}
}
