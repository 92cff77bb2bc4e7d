package io.ibid.core.store.check;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.change.Parts;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import java.util.Arrays;

/**
 * Checks the parts of a change that a crash has interrupted. All remaining parts must be present, and no part may exist
 * without such a change. Stateless.
 */
final class PartCheck {

    private static final String TABLE = "parts";

    private PartCheck() {}

    /** Checks the parts, and returns whether a change is partly applied. The other tables must not be checked then. */
    static boolean isInProgress(Check check, Snapshot snapshot) {
        Metadata.Applying applying;
        try {
            applying = Metadata.applying(snapshot);
        } catch (IbidException e) {
            check.add(TABLE, Keys.meta(Keys.APPLYING), String.valueOf(e.getMessage()));
            return true;
        }
        byte[] prefix = {Keys.PARTS};
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            if (applying != null) {
                all(check, applying, cursor, Metadata.head(snapshot).commit());
            } else if (cursor.next()) {
                check.add(TABLE, cursor.key(), "it belongs to no staged commit");
            }
        }
        return applying != null;
    }

    private static void all(Check check, Metadata.Applying applying, Cursor cursor, long head) {
        byte[] entry = Keys.meta(Keys.APPLYING);
        check.add(
                TABLE,
                entry,
                "the staged commit " + applying.commit()
                        + " is partly written and cannot be completed, so nothing else was checked");
        check.expect(
                applying.commit() > head,
                TABLE,
                entry,
                "it stages commit " + applying.commit() + ", but the newest commit is already " + head);
        check.expect(applying.written() < applying.parts(), TABLE, entry, "it has no parts left to apply");
        boolean more = cursor.next();
        for (int number = applying.written(); number < applying.parts(); number++) {
            byte[] key = Keys.part(applying.commit(), number);
            if (more && Arrays.equals(cursor.key(), key)) {
                read(check, key, cursor.value());
                more = cursor.next();
            } else {
                check.add(TABLE, key, Parts.missing(applying));
            }
        }
        if (more) {
            check.add(TABLE, cursor.key(), "it is not a part of the staged commit");
        }
    }

    private static void read(Check check, byte[] key, byte[] part) {
        try {
            Corruption.guard(key, () -> PartCodec.read(part));
        } catch (IbidException e) {
            check.add(TABLE, key, String.valueOf(e.getMessage()));
        }
    }
}
