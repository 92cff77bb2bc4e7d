package io.ibid.core.sync.wire;

import io.ibid.core.threshold.SyncThreshold;

/** Why a document does not sync with a remote peer. The ordinal is the code on the wire and on disk. */
public enum SetAsideReason {
    /** A reason that a later version has added. */
    UNKNOWN("unknown", "the remote peer gives a reason that this version does not know; see its log"),

    TOO_LARGE(
            "documentTooBig",
            "it takes more than " + (SyncThreshold.ENTRY_BYTES.range().production() >> 20)
                    + " MiB on the wire, where concurrent values count and each"
                    + " field repeats its path; overwrite or unset its largest fields, or delete it"),

    CLOCK(
            "timestampTooFarAhead",
            "its timestamp is further ahead of the receiver's clock than clock_ahead_hours_max allows; correct the clock that is wrong"),

    PERMISSION(
            "permissionDenied",
            "the sender may not write it, or the receiver may not read it; grant the permission or the membership, or give the change up at the sender with DELETE FROM system:undelivered"),

    BOUNDS(
            "documentTooManyWriters",
            "it has more writers or separate writes than the receiver accepts; delete the document, or evict it by its _id"),

    MEMORY(
            "documentNeedsTooMuchMemory",
            "its values need more memory than the receiver has for one message; give the receiver a larger heap,"
                    + " shorten the document's largest arrays, or delete it");

    private static final SetAsideReason[] BY_CODE = values();

    private final String label;
    private final String explanation;

    SetAsideReason(String label, String explanation) {
        this.label = label;
        this.explanation = explanation;
    }

    public static SetAsideReason of(int code) {
        return code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
    }

    public int code() {
        return ordinal();
    }

    /** Returns whether the receiver stops refusing a version once another peer has brought it. */
    public boolean isMootOnceHeld() {
        return this == CLOCK || this == PERMISSION;
    }

    /** Returns the {@code reason} in {@code system:sync_degradations}. */
    public String label() {
        return label;
    }

    /** Returns the cause and the remedy, as the second half of a sentence about a document. */
    public String explanation() {
        return explanation;
    }
}
