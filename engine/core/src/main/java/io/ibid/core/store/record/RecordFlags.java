package io.ibid.core.store.record;

/** The flags in a record's first byte, which let readers skip a record without decoding it. */
public final class RecordFlags {

    /** The document has an INSERT that no DELETE has removed. */
    public static final int EXISTS = 1;
    /** At least one field is shown. */
    public static final int FIELDS = 2;
    /** The value holds types other than registers. */
    public static final int TYPED = 4;
    /** A field has variants of other types behind the one that is shown. */
    public static final int HIDDEN = 8;
    /** The document is deleted. The hour of expiry and the hint take the place of the value. */
    public static final int TOMBSTONE = 16;

    static final int ALL = 31;

    private RecordFlags() {}

    public static boolean has(int flags, int flag) {
        return (flags & flag) != 0;
    }

    static boolean isVisible(int flags, boolean hideHusks) {
        return has(flags, EXISTS) || (!hideHusks && has(flags, FIELDS));
    }
}
