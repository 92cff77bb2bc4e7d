package io.ibid.cluster.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the states that all databases of a branch had at one time. Each is searched on its own. A jump of the clock can
 * mislead one of them, and then their states have never existed together. In that case the stamp that comes closest to
 * the time decides for all.
 */
final class JointTimeSearch {
    private final Map<DatabaseKey, ReplayPath.Location> locations = new HashMap<>();

    /** @param runs the runs of the branch, newest first */
    JointTimeSearch(Map<DatabaseKey, ReplayPath> paths, List<String> runs, long untilUs) {
        Map<DatabaseKey, TimeSearch> searches = new HashMap<>();
        List<TimeSearch.Item> neighbours = new ArrayList<>();
        paths.forEach((database, path) -> {
            TimeSearch search = new TimeSearch(path, untilUs);
            searches.put(database, search);
            locations.put(database, search.run());
            neighbours.addAll(search.neighbours());
        });
        RunInstant moment = neighbours.stream()
                .min(Comparator.comparingLong(item -> Math.abs(item.stamp().timeUs() - untilUs)))
                .map(closest -> new RunInstant(runs, closest.run(), closest.stamp()).shiftedTo(untilUs))
                .orElse(null);
        if (moment == null || !isTorn(neighbours, runs, untilUs)) {
            return;
        }
        searches.forEach((database, search) -> {
            if (search.ambiguity() == null) {
                locations.put(database, new TimeSearch(Objects.requireNonNull(paths.get(database)), moment).run());
            }
        });
    }

    /** Returns whether a write that one database leaves out precedes one that another database includes. */
    private static boolean isTorn(List<TimeSearch.Item> neighbours, List<String> runs, long untilUs) {
        return neighbours.stream()
                .filter(included -> included.stamp().timeUs() <= untilUs)
                .map(included -> new RunInstant(runs, included.run(), included.stamp()))
                .anyMatch(included -> neighbours.stream()
                        .anyMatch(other -> other.stamp().timeUs() > untilUs
                                && included.timeOf(other.run(), other.stamp()) <= included.timeUs()));
    }

    ReplayPath.Location locate(DatabaseKey database) {
        return Objects.requireNonNull(locations.get(database));
    }
}
