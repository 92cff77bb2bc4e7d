package io.ibid.core.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Merges the entries of an {@link Overlay} with those below it, which they replace or hide. Confined to one thread. */
final class OverlayCursor implements Cursor {

    /** The state of one of the two cursors. */
    private enum Side {
        /** The cursor must move before its entry is compared. */
        CONSUMED,
        /** The cursor is on an entry that has not been returned yet. */
        AHEAD,
        END
    }

    private final TreeCursor above;
    private final Cursor below;
    private final boolean reverse;
    private Side aboveSide = Side.CONSUMED;
    private Side belowSide = Side.CONSUMED;
    /** The cursor that is on the current entry. */
    private @Nullable Cursor current;

    OverlayCursor(TreeCursor above, Cursor below, boolean reverse) {
        this.above = above;
        this.below = below;
        this.reverse = reverse;
    }

    @Override
    public boolean next() {
        above.checkOpen();
        current = null;
        while (current == null) {
            aboveSide = advance(above, aboveSide);
            belowSide = advance(below, belowSide);
            if (aboveSide == Side.END && belowSide == Side.END) {
                return false;
            }
            int order = order();
            if (order >= 0) {
                belowSide = Side.CONSUMED;
            }
            if (order > 0) {
                current = below;
            } else {
                aboveSide = Side.CONSUMED;
                current = above.sharedValue() == Overlay.REMOVED ? null : above;
            }
        }
        return true;
    }

    private static Side advance(Cursor cursor, Side side) {
        if (side != Side.CONSUMED) {
            return side;
        }
        return cursor.next() ? Side.AHEAD : Side.END;
    }

    /** Returns a negative number if the overlay's entry comes first, and a positive one if the other entry does. */
    private int order() {
        if (aboveSide == Side.END) {
            return 1;
        }
        if (belowSide == Side.END) {
            return -1;
        }
        int order = Arrays.compareUnsigned(above.sharedKey(), below.key());
        return reverse ? -order : order;
    }

    @Override
    public byte[] key() {
        return current().key();
    }

    @Override
    public byte[] value() {
        return current().value();
    }

    @Override
    public int value(byte[] target) {
        return current().value(target);
    }

    private Cursor current() {
        above.checkOpen();
        if (current == null) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
        return current;
    }

    @Override
    public void seek(byte[] key) {
        above.seek(key);
        below.seek(key);
        aboveSide = Side.CONSUMED;
        belowSide = Side.CONSUMED;
        current = null;
    }

    @Override
    public void close() {
        above.close();
        below.close();
    }
}
