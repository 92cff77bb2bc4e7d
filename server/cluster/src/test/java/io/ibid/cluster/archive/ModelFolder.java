package io.ibid.cluster.archive;

import io.ibid.server.database.RestorePoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What the model knows of a data folder: its changes, and how far an archive must have them. */
final class ModelFolder {
    /** A restore to a point must hold the changes {@code least}, and may hold those of {@code most}. */
    record Bounds(Set<ModelChange> least, Set<ModelChange> most) {}

    /** A span of true time for which the archive may lack a base. */
    private record Gap(Instant from, Instant to) {}

    final NavigableSet<ModelChange> changes = new TreeSet<>();

    /** The changes that a server has reported as archived. */
    final Set<ModelChange> confirmed = new TreeSet<>();

    /** The changes of other folders that the operator has given up, as far as the archive is known to have had them. */
    final Set<ModelChange> abandoned = new TreeSet<>();

    /** As {@link #abandoned}, and those that the archive may have had. */
    final Set<ModelChange> perhapsAbandoned = new TreeSet<>();

    /** A drop takes two writes, so a restore may hold only the first of an unconfirmed one. */
    final Set<ModelChange> perhapsUnfinished = new TreeSet<>();

    private final List<Gap> gaps = new ArrayList<>(List.of(new Gap(Instant.MIN, Instant.MAX)));

    /** The true times at which its server's clock became wrong. */
    private final List<Instant> jumps = new ArrayList<>();

    private Instant lastSetBack = Instant.MIN;

    /** When its last server has stopped. After a kill, the archive cannot tell how long a database was idle. */
    private Instant stopped = Instant.MIN;

    /** When the archive was last known to have everything. */
    private Instant flushed = Instant.MIN;

    ModelFolder copy() {
        ModelFolder copy = new ModelFolder();
        copy.changes.addAll(changes);
        copy.confirmed.addAll(confirmed);
        copy.abandoned.addAll(abandoned);
        copy.perhapsAbandoned.addAll(perhapsAbandoned);
        copy.perhapsUnfinished.addAll(perhapsUnfinished);
        copy.jumps.addAll(jumps);
        copy.lastSetBack = lastSetBack;
        copy.gaps.clear();
        copy.gaps.addAll(gaps);
        copy.flushed = flushed;
        copy.stopped = stopped;
        return copy;
    }

    /** Returns the lineage of a folder that was restored with some of the changes. */
    ModelFolder restored(Set<ModelChange> kept, Instant now) {
        ModelFolder restored = copy();
        restored.changes.retainAll(kept);
        restored.perhapsUnfinished.addAll(
                restored.where(change -> change.kind() == ModelChange.Kind.DROP && !confirmed.contains(change)));
        restored.confirmed.clear();
        restored.confirmAll(now);
        return restored;
    }

    void confirm(String database) {
        confirmed.addAll(
                where(change -> change.database().equals(database) && change.kind() != ModelChange.Kind.INVISIBLE));
    }

    void confirmAll(Instant now) {
        confirmed.addAll(where(change -> change.kind() != ModelChange.Kind.INVISIBLE));
        gaps.replaceAll(gap -> gap.to().isAfter(now) ? new Gap(gap.from(), now) : gap);
        flushed = now;
    }

    void onStop(Instant now) {
        stopped = now;
    }

    Instant stopped() {
        return stopped;
    }

    Instant flushed() {
        return flushed;
    }

    /** Notes that the archive may be unable to restore the time from now or earlier until the next flush. */
    void openGap(Instant from) {
        gaps.add(new Gap(from, Instant.MAX));
    }

    boolean hasGapAt(Instant time) {
        return gaps.stream().anyMatch(gap -> !time.isBefore(gap.from()) && !time.isAfter(gap.to()));
    }

    void onJump(Instant now, Duration skew) {
        jumps.add(now);
        lastSetBack = skew.isNegative() ? now : lastSetBack;
    }

    boolean wasSetBackAfter(Instant time) {
        return lastSetBack.isAfter(time);
    }

    /** Whether the clock was wrong between the last true stamp before a time and the first one after it. */
    boolean hasJumpAround(Instant time) {
        return jumps.stream()
                .anyMatch(jump -> trulyStamped().stream()
                        .noneMatch(change ->
                                change.time().isBefore(jump) != change.time().isBefore(time)));
    }

    private NavigableSet<ModelChange> trulyStamped() {
        return where(change -> !change.isSkewed() && change.kind() != ModelChange.Kind.INVISIBLE);
    }

    /** Returns nothing if the point is a commit that this lineage has not reached. */
    Optional<Bounds> boundsAt(RestorePoint point, String database) {
        return switch (point) {
            case RestorePoint.Newest newest -> Optional.of(new Bounds(confirmed, changes));
            case RestorePoint.Time(Instant time) -> Optional.of(boundsAt(time));
            case RestorePoint.Commit(long commit) -> boundsAt(commit, database);
        };
    }

    /** Only a true stamp says on which side of a time a change lies, and so it does for all beyond that change. */
    private Bounds boundsAt(Instant time) {
        NavigableSet<ModelChange> stamped = trulyStamped();
        int last = stamped.stream()
                .filter(change -> change.time().isBefore(time))
                .mapToInt(ModelChange::number)
                .max()
                .orElse(0);
        return between(last, firstOf(stamped, change -> change.time().isAfter(time)));
    }

    private Optional<Bounds> boundsAt(long commit, String database) {
        NavigableSet<ModelChange> own =
                where(change -> change.database().equals(database) && change.kind() != ModelChange.Kind.INVISIBLE);
        int reaching = firstOf(own, change -> change.commit() >= commit);
        int passing = firstOf(own, change -> change.commit() > commit);
        return reaching == Integer.MAX_VALUE
                ? Optional.empty()
                : Optional.of(between(reaching < passing ? reaching : 0, passing));
    }

    private static int firstOf(NavigableSet<ModelChange> changes, Predicate<ModelChange> filter) {
        return changes.stream()
                .filter(filter)
                .findFirst()
                .map(ModelChange::number)
                .orElse(Integer.MAX_VALUE);
    }

    private Bounds between(int last, int next) {
        return new Bounds(
                where(change -> change.number() <= last && confirmed.contains(change)),
                where(change -> change.number() < next));
    }

    /**
     * Returns the changes that yield the contents of a server, or nothing if a database has contents that it never had
     * in this lineage.
     *
     * @param invisible the changes that count as present, if they leave no trace and follow the others directly
     */
    Optional<Set<ModelChange>> explain(Map<String, Set<String>> contents, Set<ModelChange> invisible) {
        Set<String> main = contents.get(ModelChange.MAIN);
        Set<ModelChange> present = where(change -> main.contains("dropped " + change.database()));
        for (var database : contents.entrySet()) {
            Set<String> replayed = new TreeSet<>();
            for (ModelChange change : where(change -> change.database().equals(database.getKey()))) {
                if (replayed.equals(database.getValue())
                        && !(change.kind() == ModelChange.Kind.INVISIBLE && invisible.contains(change))) {
                    break;
                }
                change.applyTo(replayed);
                present.add(change);
            }
            if (!replayed.equals(database.getValue())) {
                return Optional.empty();
            }
        }
        return Optional.of(present);
    }

    NavigableSet<ModelChange> where(Predicate<ModelChange> filter) {
        NavigableSet<ModelChange> found = new TreeSet<>(changes);
        found.removeIf(filter.negate());
        return found;
    }

    static Set<ModelChange> without(Collection<ModelChange> changes, Collection<ModelChange> others) {
        Set<ModelChange> rest = new TreeSet<>(changes);
        rest.removeAll(others);
        return rest;
    }
}
