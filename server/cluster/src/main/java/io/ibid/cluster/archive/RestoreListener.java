package io.ibid.cluster.archive;

/** Follows the progress of a restore from an archive, on the restoring thread. */
@FunctionalInterface
public interface RestoreListener {
    RestoreListener NONE = (database, step, done, total) -> {};

    /** The steps of one database, in their order. */
    enum Step {
        /** Counts the bytes of the base. */
        DOWNLOAD,
        LOAD,
        /** Counts the writes after the base. */
        REPLAY,
        CHECK,
        /** Counts the segments of one generation. Only an {@link ArchiveCheck} has this step. */
        VERIFY
    }

    /** @param total 0 for a step that counts nothing */
    void onProgress(String database, Step step, long done, long total);
}
