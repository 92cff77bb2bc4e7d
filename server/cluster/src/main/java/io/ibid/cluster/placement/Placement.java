package io.ibid.cluster.placement;

import static io.ibid.cluster.placement.Standing.Role.COLD;
import static io.ibid.cluster.placement.Standing.Role.LEADING;
import static io.ibid.cluster.placement.Standing.Role.RESIGNING;
import static io.ibid.cluster.placement.Standing.Role.WARM;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Spreads databases evenly over servers, and moves as few as possible. A pure function of the servers' reports.
 *
 * <p>A database stays with its leader unless a warm follower leads at least two databases fewer. It then moves in two
 * rebalances, so that no request fails: the first assigns it to no server, the leader resigns, and the second finds it
 * without a leader.
 */
final class Placement {
    /** A server with the databases that it will lead once all moves have ended. */
    private record Plan(Report report, SortedSet<String> topics) {}

    private final List<Plan> plans;
    /** Databases whose leader has yet to resign. */
    private final Set<String> moving = new HashSet<>();

    private Placement(List<Report> reports) {
        this.plans = reports.stream()
                .map(report -> new Plan(report, new TreeSet<>()))
                .toList();
    }

    /** Returns, by topic, the server that should lead each database now, as an index into the reports. */
    static Map<String, Integer> assign(List<Report> reports) {
        SortedSet<String> topics = new TreeSet<>();
        reports.forEach(report -> topics.addAll(report.standings().keySet()));
        Placement placement = new Placement(reports);
        SortedSet<String> leaderless = new TreeSet<>();
        for (String topic : topics) {
            placement.leaderOf(topic).ifPresentOrElse(plan -> plan.topics().add(topic), () -> leaderless.add(topic));
        }
        leaderless.forEach(placement::place);
        boolean moved;
        do {
            moved = placement.moveOne();
        } while (moved);
        return placement.granted();
    }

    private Optional<Plan> leaderOf(String topic) {
        return plans.stream()
                .filter(plan -> plan.report().has(topic, LEADING))
                .max(Comparator.comparingLong(
                        plan -> Objects.requireNonNull(plan.report().standings().get(topic))
                                .term()));
    }

    private void place(String topic) {
        if (isNew(topic)) {
            leastLoaded(report -> report.standings().containsKey(topic))
                    .ifPresent(plan -> plan.topics().add(topic));
            return;
        }
        leastLoaded(report -> report.has(topic, WARM) || report.has(topic, RESIGNING))
                .or(() -> leastLoaded(report -> report.has(topic, COLD)))
                .ifPresent(plan -> plan.topics().add(topic));
    }

    private boolean moveOne() {
        List<Plan> mostLoadedFirst = plans.stream()
                .sorted(Comparator.comparingInt(Placement::load).reversed())
                .toList();
        for (Plan from : mostLoadedFirst) {
            for (String topic : from.topics()) {
                Optional<Plan> to = leastLoaded(report -> report.has(topic, WARM));
                if (to.isPresent() && load(to.get()) + 2 <= load(from)) {
                    from.topics().remove(topic);
                    to.get().topics().add(topic);
                    if (from.report().has(topic, LEADING)) {
                        moving.add(topic);
                    }
                    return true;
                }
            }
        }
        return false;
    }

    private Optional<Plan> leastLoaded(Predicate<Report> eligible) {
        return plans.stream()
                .filter(plan -> eligible.test(plan.report()))
                .min(Comparator.comparingInt(Placement::load));
    }

    private static int load(Plan plan) {
        return plan.topics().size();
    }

    private Map<String, Integer> granted() {
        Map<String, Integer> leaders = new HashMap<>();
        for (int index = 0; index < plans.size(); index++) {
            for (String topic : plans.get(index).topics()) {
                if (!moving.contains(topic)
                        && !(isResigning(topic) && leaderOf(topic).isEmpty())) {
                    leaders.put(topic, index);
                }
            }
        }
        return leaders;
    }

    /** Returns whether no server has led the database yet, so that there is nothing to catch up on. */
    private boolean isNew(String topic) {
        return plans.stream()
                .map(plan -> plan.report().standings().get(topic))
                .allMatch(standing -> standing == null || standing.term() == Standing.NO_TERM);
    }

    private boolean isResigning(String topic) {
        return plans.stream().anyMatch(plan -> plan.report().has(topic, RESIGNING));
    }
}
