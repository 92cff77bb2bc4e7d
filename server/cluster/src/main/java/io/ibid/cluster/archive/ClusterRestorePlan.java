package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.server.database.DatabaseCatalog;
import io.ibid.server.database.RestorePoint;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the databases that a restore of a cluster has, and the branch of each. Every database has runs of its own, so only times and timelines relate them. Confined to one thread.
 */
final class ClusterRestorePlan {
    private final Branches all;

    /** The ids that the operator has given with {@code --branch}. */
    private final List<String> named;

    private final RestorePlan leading;

    /** The point of the other databases. A commit has a meaning only in the leading one. */
    private final RestorePoint point;

    /** The timeline of the cluster that had the leading database at that point. */
    private final String timeline;

    /** @param database the only database to restore; null for all */
    ClusterRestorePlan(Branches all, RestorePoint point, @Nullable String database, List<String> named) {
        this.all = all;
        this.named = named;
        named.forEach(this::timelineOf);
        this.leading =
                (database == null ? plan(all.mainKey(), point) : planOfLatest(database, point)).requireRestorable();
        ReplayPath.Location location = locate(leading);
        this.point = point instanceof RestorePoint.Commit
                ? new RestorePoint.Time(Micros.toInstant(location.asOfUs()))
                : point;
        this.timeline = Objects.requireNonNull(location.state()).generation().timeline();
    }

    /** Returns the plan of the cluster's first database, or of the only one. */
    RestorePlan leading() {
        return leading;
    }

    private static ReplayPath.Location locate(RestorePlan plan) {
        return plan.locate(plan.branches().mainKey());
    }

    private List<DatabaseKey> keysByDrops() {
        return all.histories().stream()
                .map(history -> history.files().key())
                .sorted(Comparator.comparingInt(DatabaseKey::drops))
                .toList();
    }

    /** Of the databases that have had an id, plans the last one that has the point. */
    private RestorePlan planOfLatest(String id, RestorePoint wanted) {
        RestorePlan plan = null;
        for (DatabaseKey database : keysByDrops().reversed()) {
            if (database.id().equalsIgnoreCase(id)
                    && (plan == null || locate(plan).state() == null)) {
                plan = plan(database, wanted);
            }
        }
        if (plan == null) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "it has no database " + id + ", but only "
                            + keysByDrops().stream()
                                    .map(DatabaseKey::id)
                                    .distinct()
                                    .collect(Collectors.joining(", ")));
        }
        return plan;
    }

    /** A branch that is named in one database chooses that of the same cluster in the others. */
    private RestorePlan plan(DatabaseKey database, RestorePoint wanted) {
        Branches own = all.ofOnly(database);
        String chosen = Stream.concat(
                        named.stream().filter(run -> own.ofRun(run) != null),
                        named.stream().map(this::timelineOf).filter(id -> hasTimeline(database, id)))
                .findFirst()
                .orElse(null);
        try {
            return RestorePlan.chooseBranch(own, wanted, null, chosen);
        } catch (IbidException e) {
            throw e.code() != ErrorCode.VALIDATION
                    ? e
                    : new IbidException(
                            e.code(),
                            "the database " + database.id() + " needs a" + (named.isEmpty() ? "" : " further")
                                    + " --branch: " + e.getMessage(),
                            e);
        }
    }

    private String timelineOf(String id) {
        return all.histories().stream()
                .flatMap(history -> history.generations().stream())
                .filter(generation ->
                        generation.run().equals(id) || generation.timeline().equals(id))
                .map(Generation::timeline)
                .findFirst()
                .orElseThrow(() -> new IbidException(
                        ErrorCode.IO_NOT_FOUND,
                        "it has no branch " + id + "; without --branch, the restore lists the choices"));
    }

    private boolean hasTimeline(DatabaseKey database, String id) {
        History history = all.find(database);
        return history != null
                && history.generations().stream()
                        .anyMatch(generation -> generation.timeline().equals(id));
    }

    /** Returns the plan of a further database, or null if the archive has no readable descriptor of it. */
    @Nullable
    RestorePlan planOf(DatabaseKey database) {
        return all.ofOnly(database).tips().isEmpty() ? null : plan(database, point);
    }

    /** Returns why a further database may have had another state than the archive's, or null. */
    @Nullable
    String doubtAbout(DatabaseKey database) {
        return hasTimeline(database, timeline)
                ? null
                : "this cluster has archived nothing of it, so the state is that of an earlier one";
    }

    /**
     * Returns the batch that adds the databases which existed at the point to the first one's list. That list follows a creation only after a moment, and only while the first database has a leader.
     */
    Batch completeCatalog(Snapshot first) {
        Map<String, Integer> listed = DatabaseCatalog.generationsIn(first);
        Map<String, Integer> drops = DatabaseCatalog.dropsIn(first);
        Set<String> ids = new HashSet<>(listed.keySet());
        for (DatabaseKey database : keysByDrops()) {
            String lowerCase = database.id().toLowerCase(Locale.ROOT);
            boolean isKnown = database.equals(all.mainKey())
                    || database.drops() < drops.getOrDefault(lowerCase, 0)
                    || database.drops() == listed.getOrDefault(database.id(), -1);
            if (!isKnown && hasTimeline(database, timeline) && existedAtPoint(database)) {
                ids.removeIf(database.id()::equalsIgnoreCase);
                ids.add(database.id());
                if (database.drops() > 0) {
                    drops.put(lowerCase, database.drops());
                }
            }
        }
        return DatabaseCatalog.replacing(first, ids, drops);
    }

    private boolean existedAtPoint(DatabaseKey database) {
        Stretch state = locate(plan(database, point)).state();
        return state != null && state.generation().timeline().equals(timeline);
    }
}
