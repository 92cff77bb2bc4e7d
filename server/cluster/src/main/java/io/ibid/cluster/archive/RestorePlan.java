package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.RestorePoint;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The branch that a restore takes, and the state of each database in it. Confined to one thread. */
final class RestorePlan {
    private final Branches branches;
    private final ArchiveBranch branch;
    private final RestorePoint point;

    /** The database in which the point is looked up. A commit has a meaning only there. */
    private final DatabaseKey leading;

    private final Map<DatabaseKey, ReplayPath.Location> locations = new HashMap<>();

    private @Nullable JointTimeSearch timeSearch;

    private RestorePlan(Branches branches, ArchiveBranch branch, RestorePoint point, @Nullable String database) {
        this.branches = branches;
        this.branch = branch;
        this.point = point;
        this.leading = database == null
                ? branches.mainKey()
                : branch.ends().keySet().stream()
                        .filter(key -> key.id().equalsIgnoreCase(database))
                        .max(Comparator.comparing(DatabaseKey::drops))
                        .orElse(new DatabaseKey(database, 0));
    }

    /**
     * Chooses the branch whose state at a point contains that of all others.
     *
     * @param database the database whose commit the point names; null for the main one
     * @param chosen the id of a branch or of a timeline, which leaves the others out
     * @throws IbidException {@code validation/invalid}, with the choices, if there is no such branch; {@code
     *     io/not-found} if no branch has the point
     */
    static RestorePlan choose(
            Branches branches, RestorePoint point, @Nullable String database, @Nullable String chosen) {
        return chooseBranch(branches, point, database, chosen).requireRestorable();
    }

    /** Works like {@link #choose}, but also returns a plan that lacks the point. */
    static RestorePlan chooseBranch(
            Branches branches, RestorePoint point, @Nullable String database, @Nullable String chosen) {
        List<RestorePlan> plans = candidates(branches, chosen).stream()
                .map(branch -> new RestorePlan(branches, branch, point, database))
                .toList();
        List<RestorePlan> possible = plans.stream()
                .filter(plan -> plan.locate(plan.leading).state() != null)
                .toList();
        RestorePlan plan = possible.isEmpty() ? plans.getFirst() : possible.getFirst();
        if (possible.size() > 1) {
            Map<String, RestorePlan> byRun = new LinkedHashMap<>();
            possible.forEach(candidate -> byRun.put(candidate.branch.run(), candidate));
            List<ArchiveBranch> states = branches.tipsAmong(
                    possible.stream().map(RestorePlan::stateAtPoint).toList());
            if (states.size() > 1) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "its history has " + states.size() + " branches, and each has changes that the others lack."
                                + " That happens after a rollback, or if a copy of the server has used the archive."
                                + " Choose one:" + branches.listChoices(states));
            }
            plan = Objects.requireNonNull(byRun.get(states.getFirst().run()));
        }
        return plan;
    }

    RestorePlan requireRestorable() {
        requireRestorable(leading);
        requireRestorable(branches.mainKey());
        return this;
    }

    Branches branches() {
        return branches;
    }

    private static List<ArchiveBranch> candidates(Branches branches, @Nullable String chosen) {
        if (branches.tips().isEmpty()) {
            Map.Entry<String, IbidException> damage =
                    branches.main().unreadable().lastEntry();
            throw damage != null
                    ? damage.getValue()
                    : new IbidException(
                            ErrorCode.IO_NOT_FOUND,
                            "it has no complete base of the database "
                                    + branches.mainKey().id());
        }
        if (chosen == null) {
            return branches.tips();
        }
        // The server of a branch may have been restarted since the operator saw its id.
        ArchiveBranch named = branches.ofRun(chosen);
        List<ArchiveBranch> found = named != null
                ? branches.tips().stream()
                        .filter(tip -> branches.contains(tip, named))
                        .toList()
                : branches.tipsAmong(branches.all().stream()
                        .filter(branch -> branch.last().timeline().equals(chosen))
                        .toList());
        if (found.isEmpty()) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "it has no branch " + chosen + ", but these:" + branches.listChoices(branches.tips()));
        }
        return found;
    }

    ArchiveBranch branch() {
        return branch;
    }

    private void requireRestorable(DatabaseKey database) {
        ReplayPath.Location location = locate(database);
        if (location.restorable() == null) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "it lacks that state of the database " + database.id() + ": " + location.shortfall());
        }
    }

    private ArchiveBranch stateAtPoint() {
        Map<DatabaseKey, Stretch> states = new LinkedHashMap<>();
        for (DatabaseKey database : branch.ends().keySet()) {
            Stretch state = locate(database).state();
            if (state != null) {
                states.put(database, state);
            }
        }
        return new ArchiveBranch(branch.run(), branch.last(), states);
    }

    ReplayPath.Location locate(DatabaseKey database) {
        ReplayPath.Location location = locations.get(database);
        if (location == null) {
            location = find(database);
            locations.put(database, location);
        }
        return location;
    }

    private ReplayPath.Location find(DatabaseKey database) {
        History history = branches.find(database);
        Stretch end = branch.ends().get(database);
        if (history == null || end == null) {
            Map.Entry<String, IbidException> damage =
                    history == null ? null : history.unreadable().lastEntry();
            return ReplayPath.Location.absent(
                    damage == null
                            ? ReplayPath.beginsLater(null)
                            : String.valueOf(damage.getValue().getMessage()));
        }
        RestorePoint wanted = point;
        ReplayPath.Location location;
        if (point instanceof RestorePoint.Time(Instant time)) {
            location = atTime(time).locate(database);
        } else if (point instanceof RestorePoint.Commit && !database.equals(leading)) {
            RunInstant moment = momentOfCommit();
            wanted = new RestorePoint.Time(Micros.toInstant(moment.timeUs()));
            location = new TimeSearch(history.pathTo(end), moment).run();
        } else {
            location = history.pathTo(end).locate(point);
        }
        Stretch state = location.state();
        if (location.shortfall() != null
                || state == null
                || state.end().write() < end.end().write()) {
            return location;
        }
        String doubt = whyLaterWritesMayExist(history, end, wanted);
        return doubt == null ? location : location.withShortfall(doubt);
    }

    private JointTimeSearch atTime(Instant time) {
        if (timeSearch == null) {
            Map<DatabaseKey, ReplayPath> paths = new LinkedHashMap<>();
            branch.ends()
                    .forEach((key, end) -> paths.put(key, branches.history(key).pathTo(end)));
            timeSearch = new JointTimeSearch(paths, runs(), Micros.of(time));
        }
        return timeSearch;
    }

    private RunInstant momentOfCommit() {
        Stretch state = Objects.requireNonNull(locate(leading).state());
        Generation generation = state.generation();
        long write = state.end().write();
        return new RunInstant(
                runs(), write == generation.start().write() ? generation.run() : generation.runOf(write), state.end());
    }

    private List<String> runs() {
        return List.copyOf(branches.main().tree().ancestry(branch.run()));
    }

    /** Locates a database that the restored main one lists. That lists it a moment before it exists. */
    ReplayPath.Location locateListed(DatabaseKey database) {
        ReplayPath.Location location = locate(database);
        Stretch end = branch.ends().get(database);
        return location.state() != null || end == null
                ? location
                : Objects.requireNonNullElse(
                        branches.history(database).pathTo(end).locateCreation(), location);
    }

    /** Returns null if nothing suggests that a database has gone on after the last state that the archive has. */
    private @Nullable String whyLaterWritesMayExist(History history, Stretch end, RestorePoint wanted) {
        long untilUs = switch (wanted) {
            case RestorePoint.Newest newest -> Long.MAX_VALUE;
            case RestorePoint.Time(Instant time) -> Micros.of(time);
            case RestorePoint.Commit commit -> Long.MIN_VALUE;
        };
        // Without its descriptor, a generation has no place in the tree, and only its id tells its time.
        for (var damage :
                history.unreadable().tailMap(end.generation().id(), false).entrySet()) {
            long createdUs = Generation.createdUs(damage.getKey());
            if (createdUs <= untilUs) {
                return damage.getValue().getMessage() + "; --until " + Micros.toInstant(createdUs - 1)
                        + " restores what came before it";
            }
        }
        boolean hasOwnGeneration = history.generations().stream()
                .anyMatch(
                        generation -> generation.timeline().equals(branch.last().timeline()));
        return hasOwnGeneration || branch.last().createdUs() > untilUs
                ? null
                : "the branch " + branch.run()
                        + " has archived nothing of it, so the state is that of an earlier server";
    }
}
