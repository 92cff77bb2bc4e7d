package io.ibid.cluster.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which generations no restore within the retention needs. Each branch that stays keeps its newest base from
 * before the retention, and all that follows it. These branches stay:
 *
 * <ul>
 * <li>that of this server, and of any other that may still be running;
 * <li>every tip, because it is the only copy of some changes. Only a tip that the operator has abandoned expires, one
 *     retention later.
 * </ul>
 *
 * <p>All ages are {@linkplain ArchiveClock uptimes}, so no jump of the clock deletes anything.
 *
 * @param run the run of this server
 * @param existing the databases that this server has, even if it could not open them
 */
record Retention(
        Branches branches,
        String run,
        Set<DatabaseKey> existing,
        List<Abandonment> abandoned,
        long uptimeUs,
        long retentionUs) {

    /**
     * Returns the generations to delete, in an order that any interruption leaves consistent: older ones first, and
     * those of the main database last, since they hold the branches together.
     */
    List<DatabaseFiles.Owner> expired() {
        ArchiveBranch own = branches.ofRun(run);
        List<DatabaseFiles.Owner> expired = new ArrayList<>();
        if (own == null) {
            return expired;
        }
        for (History history : List.copyOf(branches.histories()).reversed()) {
            DatabaseKey database = history.files().key();
            // A generation without a readable descriptor may need any of the others.
            if (history.unreadable().isEmpty() && (own.ends().containsKey(database) || !existing.contains(database))) {
                Set<String> kept = kept(history, own);
                history.generations().stream()
                        .filter(generation -> !kept.contains(generation.id()) && !isRecent(generation, retentionUs))
                        .sorted(Comparator.comparingLong(
                                generation -> generation.start().write()))
                        .forEach(generation -> expired.add(new DatabaseFiles.Owner(database, generation.id())));
            }
        }
        return expired;
    }

    /** Returns the abandoned tips whose time is over. */
    List<ArchiveBranch> expiredTips() {
        return branches.tips().stream().filter(this::hasExpired).toList();
    }

    private boolean hasExpired(ArchiveBranch tip) {
        Abandonment choice = Abandonment.of(tip, abandoned);
        return choice != null && choice.uptimeUs() <= uptimeUs - retentionOf(tip) && !mayBeRunning(tip);
    }

    /** Another server's branch has its own retention, if that is longer. */
    private long retentionOf(ArchiveBranch branch) {
        return branch.run().equals(run) || !isTip(branch)
                ? retentionUs
                : Math.max(retentionUs, branch.last().retentionUs());
    }

    private boolean isTip(ArchiveBranch branch) {
        return branches.tips().stream().anyMatch(tip -> tip.run().equals(branch.run()));
    }

    /** A running server rewrites its main database's descriptor four times within its retention. */
    private boolean mayBeRunning(ArchiveBranch branch) {
        return !branch.last().isClosed() && isRecent(branch.last(), retentionOf(branch));
    }

    private boolean isRecent(Generation generation, long withinUs) {
        return generation.end().uptimeUs() > uptimeUs - withinUs;
    }

    private Set<String> kept(History history, ArchiveBranch own) {
        DatabaseKey database = history.files().key();
        Set<String> kept = new HashSet<>();
        for (ArchiveBranch branch : branches.all()) {
            Stretch end = branch.ends().get(database);
            boolean isOtherTip = isTip(branch) && !hasExpired(branch) && !branches.contains(own, branch);
            boolean stays = branch.run().equals(run) || isOtherTip || mayBeRunning(branch);
            if (end != null && stays && (isOtherTip || existing.contains(database) || wasInUse(end.generation()))) {
                if (database.equals(branches.mainKey())) {
                    kept.add(branch.last().id()); // it may be off the path, and the branch exists only through it
                }
                keepPath(history.pathTo(end), uptimeUs - retentionOf(branch), kept);
            }
        }
        return kept;
    }

    /** Returns whether a dropped database was open within the retention. An idle one rewrites its descriptor rarely. */
    private boolean wasInUse(Generation last) {
        long silenceUs = last.isClosed() ? 0 : ArchiveSettings.baseIntervalUs(last.retentionUs());
        return isRecent(last, retentionUs + silenceUs);
    }

    private static void keepPath(ReplayPath path, long cutoffUs, Set<String> kept) {
        for (Stretch stretch : path.stretches().reversed()) {
            Generation generation = stretch.generation();
            kept.add(generation.id());
            if (generation.hasBase() && generation.start().uptimeUs() <= cutoffUs) {
                return;
            }
        }
    }
}
