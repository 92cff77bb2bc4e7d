package io.ibid.server.database;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The continuous backup of one database. Thread-safe, and only {@link #openSpan} blocks. */
public interface DatabaseArchive {
    /**
     * The state of the archive.
     *
     * @param location the folder or bucket, without secrets
     * @param lag for how long writes have waited that a restore would lack; zero if there are none
     * @param lastBase the time of the newest complete base; null if there is none, or it is not known yet. A database
     *     that has not changed gets no new one
     * @param pendingBytes the size of the writes that wait on the local disk
     * @param error why archiving fails at present
     * @param branch the id of this server's branch
     * @param otherBranches a sentence for each other server that writes to the archive, or has left changes there which
     *     this one lacks and has not abandoned
     * @param expiryError why the deletion of what has expired fails at present
     * @param advice what the operator should change about the store
     */
    record Status(
            String location,
            Duration lag,
            @Nullable Instant lastBase,
            long pendingBytes,
            @Nullable String error,
            String branch,
            List<String> otherBranches,
            @Nullable String expiryError,
            @Nullable String advice,
            Verification verification) {}

    /**
     * What the server has found by reading its archive back.
     *
     * @param time when the newest state was last found intact; null if never
     * @param damage a sentence for each damaged or missing object, until that is repaired or has expired
     * @param isOverdue whether several verifications in a row have been missed
     * @param error why the latest attempt could not read the archive
     */
    record Verification(
            @Nullable Instant time,
            List<String> damage,
            boolean isOverdue,
            @Nullable String error) {
        public static final Verification NONE = new Verification(null, List.of(), false, null);
    }

    /**
     * Archives the writes so far without the usual delay.
     *
     * @return completes once a restore would have every write before this call, however long that takes, and fails with
     *     {@code store/closed} if the database closes first. Callers share it, and their actions must not block
     */
    CompletableFuture<Void> flush();

    /** Returns the newest commit that a restore would have; 0 until that is known. */
    long archivedCommit();

    Status status();

    /**
     * Archives the writes so far, and restores a temporary copy of this server's own branch.
     *
     * @param from the state in which the copy begins
     * @param to the last state to which it steps
     * @throws io.ibid.core.error.IbidException if the archive fails, or lacks a part of the span
     */
    ArchivedSpan openSpan(RestorePoint from, RestorePoint to);
}
