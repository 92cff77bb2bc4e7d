package io.ibid.bench.libibid;

import java.util.List;
import java.util.Locale;

/** A database that syncs, for which there is an {@link App}. */
public enum Product {
    IBID,
    RXDB,
    YJS,
    /** On LevelDB, without an fsync. */
    POUCHDB,
    /** With a log that gets an fsync for each commit. */
    YJS_FSYNC;

    /** Returns all but Ibid, in the order of their sides in a comparison. */
    public static List<Product> references() {
        return List.of(values()).subList(1, values().length);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
