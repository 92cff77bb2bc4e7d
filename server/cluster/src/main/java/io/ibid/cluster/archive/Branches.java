package io.ibid.cluster.archive;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The runs of an archive, with the state in which each has left every database. A run whose changes no other run contains
 * is a <em>tip</em>. An archive with one server has one tip, however often that server was restarted or restored. Immutable.
 */
final class Branches {
    private final DatabaseKey mainKey;
    private final Map<DatabaseKey, History> histories;

    /** Every run that has a generation of the main database. Descendants precede their ancestors. */
    private final List<ArchiveBranch> all = new ArrayList<>();

    private final List<ArchiveBranch> tips;

    /** @param histories includes that of the main database, even if it is empty */
    Branches(DatabaseKey mainKey, Map<DatabaseKey, History> histories) {
        this.mainKey = mainKey;
        this.histories = histories;
        Map<DatabaseKey, Map<String, Generation>> lastByRun = new LinkedHashMap<>();
        histories.forEach((key, history) -> lastByRun.put(key, lastByRun(key, history)));
        Map<String, Integer> depths = new HashMap<>();
        Objects.requireNonNull(lastByRun.get(mainKey)).forEach((run, last) -> {
            Set<String> ancestry = main().tree().ancestry(run);
            Map<DatabaseKey, Stretch> ends = new LinkedHashMap<>();
            lastByRun.forEach((key, generations) -> {
                Generation newest = newestAmong(ancestry, generations, history(key));
                if (newest != null) {
                    ends.put(key, history(key).endOf(newest));
                }
            });
            all.add(new ArchiveBranch(run, last, ends));
            depths.put(run, ancestry.size());
        });
        all.sort(Comparator.comparing((ArchiveBranch branch) -> depths.getOrDefault(branch.run(), 0))
                .thenComparing(branch -> branch.last().id())
                .reversed());
        this.tips = tipsAmong(all);
    }

    /** Returns the generation that each run has begun last. */
    private Map<String, Generation> lastByRun(DatabaseKey key, History history) {
        List<Generation> ofMain = main().generations();
        Map<String, Generation> last = new HashMap<>();
        for (Generation generation : history.generations()) {
            if (generation.isFormat1() && !key.equals(mainKey)) {
                last.merge(
                        Format1Ancestry.runOf(generation, ofMain),
                        generation,
                        (one, other) -> later(one, other, history));
            } else {
                last.put(generation.run(), generation);
            }
        }
        return last;
    }

    /** Returns the generation of the nearest run that has one. The runs of format 1 are only inferred, so all count. */
    private static @Nullable Generation newestAmong(
            Set<String> ancestry, Map<String, Generation> byRun, History history) {
        Generation newest = null;
        List<String> runs = new ArrayList<>(ancestry);
        runs.add(Lineage.UNKNOWN_RUN);
        for (String run : runs) {
            Generation found = byRun.get(run);
            if (found != null && newest == null && !found.isFormat1()) {
                return found;
            } else if (found != null) {
                newest = newest == null ? found : later(newest, found, history);
            }
        }
        return newest;
    }

    /** Of two generations of format 1, returns the descendant, or else the one with the later id. */
    private static Generation later(Generation one, Generation other, History history) {
        if (history.tree().ancestry(one.run()).contains(other.run())) {
            return one;
        }
        boolean isDescendant = history.tree().ancestry(other.run()).contains(one.run());
        return isDescendant || other.id().compareTo(one.id()) > 0 ? other : one;
    }

    DatabaseKey mainKey() {
        return mainKey;
    }

    /** Returns the branches of one database of a cluster, which has runs of its own. */
    Branches ofOnly(DatabaseKey database) {
        History history = Objects.requireNonNullElseGet(
                find(database),
                () -> new History(new DatabaseFiles(main().files().files(), database), List.of(), Map.of()));
        return new Branches(database, Map.of(database, history));
    }

    History main() {
        return history(mainKey);
    }

    History history(DatabaseKey database) {
        return Objects.requireNonNull(find(database));
    }

    @Nullable
    History find(DatabaseKey database) {
        return histories.get(database);
    }

    Collection<History> histories() {
        return histories.values();
    }

    List<ArchiveBranch> all() {
        return List.copyOf(all);
    }

    List<ArchiveBranch> tips() {
        return tips;
    }

    @Nullable
    ArchiveBranch ofRun(String run) {
        return all.stream()
                .filter(branch -> branch.run().equals(run))
                .findFirst()
                .orElse(null);
    }

    /** Returns the latest uptime that a descriptor has recorded. */
    long uptimeUs() {
        return histories.values().stream()
                .flatMap(history -> history.generations().stream())
                .mapToLong(generation -> generation.end().uptimeUs())
                .max()
                .orElse(0);
    }

    /** Leaves out the candidates that another one contains. Of several with the same changes, the first one stays. */
    List<ArchiveBranch> tipsAmong(List<ArchiveBranch> candidates) {
        List<ArchiveBranch> found = new ArrayList<>();
        for (ArchiveBranch candidate : candidates) {
            if (found.stream().noneMatch(tip -> contains(tip, candidate))) {
                found.removeIf(tip -> contains(candidate, tip));
                found.add(candidate);
            }
        }
        return List.copyOf(found);
    }

    /** Returns whether a branch has every change of another one, in all databases. */
    boolean contains(ArchiveBranch branch, ArchiveBranch other) {
        return other.ends().entrySet().stream().allMatch(theirs -> {
            Stretch own = branch.ends().get(theirs.getKey());
            return own != null
                    && history(theirs.getKey())
                            .tree()
                            .contains(own.state(), theirs.getValue().state());
        });
    }

    /** Describes each branch by what the others lack, one on a line, as the choices of {@code restore}. */
    String listChoices(List<ArchiveBranch> choices) {
        StringBuilder lines = new StringBuilder();
        for (ArchiveBranch branch : choices) {
            Map<DatabaseKey, Position> shared = new HashMap<>();
            choices.stream()
                    .filter(other -> !other.run().equals(branch.run()))
                    .forEach(other -> other.ends().forEach((key, theirs) -> {
                        Stretch own = branch.ends().get(key);
                        Position common =
                                own == null ? null : history(key).tree().common(theirs.state(), own.state());
                        if (common != null) {
                            shared.merge(key, common, (one, next) -> next.write() > one.write() ? next : one);
                        }
                    }));
            lines.append("\n  --branch ").append(branch.run()).append(": ").append(describe(branch, shared));
        }
        return lines.toString();
    }

    /**
     * Describes the times of a branch, and counts its own changes.
     *
     * @param shared the position in each database up to which others have the same changes
     */
    String describe(ArchiveBranch branch, Map<DatabaseKey, Position> shared) {
        List<String> counts = new ArrayList<>();
        long lastUs = Long.MIN_VALUE;
        for (var entry : branch.ends().entrySet()) {
            Stamp end = entry.getValue().end();
            String count = count(shared.getOrDefault(entry.getKey(), Position.ORIGIN), end.position());
            if (count != null) {
                counts.add(count + " in " + entry.getKey().id());
                lastUs = Math.max(lastUs, end.timeUs());
            }
        }
        long startedUs = main().generations().stream()
                .filter(generation -> generation.run().equals(branch.run()))
                .mapToLong(Generation::createdUs)
                .min()
                .orElseThrow();
        String started = "from a server that started at " + seconds(startedUs);
        return counts.isEmpty()
                ? "no changes of its own, " + started
                : String.join(", ", counts) + " until " + seconds(lastUs) + ", " + started;
    }

    private static @Nullable String count(Position from, Position to) {
        boolean hasCommits = from.commit() != Position.UNKNOWN_COMMIT && to.commit() > from.commit();
        long count = hasCommits ? to.commit() - from.commit() : to.changes() - from.changes();
        String plural = count == 1 ? "" : "s";
        if (hasCommits) {
            return count + " commit" + plural + " (up to commit " + to.commit() + ")";
        }
        boolean isCounted = from.commit() != Position.UNKNOWN_COMMIT && to.commit() != Position.UNKNOWN_COMMIT;
        return count <= 0
                ? null
                : isCounted ? "no commit, but " + count + " other change" + plural : count + " write" + plural;
    }

    private static String seconds(long timeUs) {
        return Micros.toInstant(timeUs).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
