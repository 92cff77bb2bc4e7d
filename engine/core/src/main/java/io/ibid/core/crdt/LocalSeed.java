package io.ibid.core.crdt;

/**
 * An INITIAL document whose writer lacks the right to write it. It never leaves its store, and is never merged: a version
 * from a remote peer replaces it, and so does a permitted write. See docs/internals/crdt.md.
 */
public final class LocalSeed {
    /** The only event of every local seed. Its actor is that of no content, so no remote peer takes it for a known event. */
    static final Dot DOT = new Dot(Edit.INITIAL_HLC, new Actor(Long.MIN_VALUE, 1));

    private LocalSeed() {}

    /** Returns whether this is the version of a local seed. */
    public static boolean is(VersionVector version) {
        return isUnchangedSeed(version) && version.actor(0).equals(DOT.actor());
    }

    /** Returns whether one INITIAL insert, local or not, is all that has happened to the document. */
    public static boolean isUnchangedSeed(VersionVector version) {
        return version.size() == 1
                && version.hlc(0) == Edit.INITIAL_HLC
                && version.actor(0).isInitial();
    }
}
