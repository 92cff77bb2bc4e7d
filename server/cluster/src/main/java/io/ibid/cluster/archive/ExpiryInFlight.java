package io.ibid.cluster.archive;

import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Separates damage from the work of a server's retention, which deletes a generation one object at a time. */
final class ExpiryInFlight {
    /** A deletion that makes no progress for this long has ended. */
    private static final long QUIET_MS = 2_000;

    private ExpiryInFlight() {}

    /** Waits while the objects of some generations become fewer, and at least for a moment. */
    static void await(ObjectStore store, Branches branches, Collection<DatabaseFiles.Owner> generations) {
        long count = countObjects(store, branches, generations);
        long before;
        do {
            try {
                Thread.sleep(QUIET_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IbidException(ErrorCode.STORE_CLOSED, "the check was interrupted", e);
            }
            before = count;
            count = countObjects(store, branches, generations);
        } while (count > 0 && count < before);
    }

    private static long countObjects(
            ObjectStore store, Branches branches, Collection<DatabaseFiles.Owner> generations) {
        AtomicLong count = new AtomicLong();
        for (DatabaseFiles.Owner owner : generations) {
            DatabaseFiles files = branches.history(owner.database()).files();
            for (String kind : List.of(DatabaseFiles.BASES, DatabaseFiles.SEGMENTS, DatabaseFiles.DESCRIPTORS)) {
                store.list(files.name(kind, owner.generation()) + "/", object -> count.incrementAndGet());
            }
        }
        return count.get();
    }

    /** Returns whether a generation is deleted, or whether every tip that has it has a later base beyond the retention. */
    static boolean hasExpired(Branches branches, DatabaseFiles.Owner owner) {
        History history = branches.find(owner.database());
        if (history == null || history.unreadable().containsKey(owner.generation())) {
            return history == null;
        }
        long cutoffUs = cutoffUs(branches);
        Set<Boolean> isSuperseded = new HashSet<>();
        for (ArchiveBranch tip : branches.tips()) {
            Stretch end = tip.ends().get(owner.database());
            List<Stretch> path = end == null ? List.of() : history.pathTo(end).stretches();
            boolean hasLaterBase = false;
            for (Stretch stretch : path.reversed()) {
                Generation generation = stretch.generation();
                if (generation.id().equals(owner.generation())) {
                    isSuperseded.add(hasLaterBase);
                }
                hasLaterBase |= generation.hasBase() && generation.start().uptimeUs() <= cutoffUs;
            }
        }
        return isSuperseded.equals(Set.of(true))
                || history.generations().stream()
                        .noneMatch(generation -> generation.id().equals(owner.generation()));
    }

    /**
     * Returns the error for an object that the path to a state lacks. An abandoned branch that is half deleted looks like
     * a damaged one, so the error of a state that is old enough names both causes.
     */
    static IbidException explain(IbidException failure, Branches branches, ReplayPath path) {
        boolean isOld = path.last().generation().end().uptimeUs() <= cutoffUs(branches);
        if (failure.code() != ErrorCode.STORE_CORRUPT || !isOld) {
            return failure;
        }
        return new IbidException(
                ErrorCode.IO_NOT_FOUND,
                "that state is older than the retention, and a server has begun to delete it, or else it is damaged: "
                        + failure.getMessage(),
                failure);
    }

    /** A running server's uptime is ahead of its descriptor's by up to the time between two rewrites. */
    private static long cutoffUs(Branches branches) {
        return branches.main().generations().stream()
                .max(Comparator.comparingLong(generation -> generation.end().uptimeUs()))
                .map(last -> last.end().uptimeUs()
                        + (last.isClosed() ? 0 : ArchiveSettings.upkeepIntervalUs(last.retentionUs()))
                        - last.retentionUs())
                .orElse(Long.MIN_VALUE);
    }
}
