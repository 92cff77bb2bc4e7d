package io.ibid.cluster.placement;

import static io.ibid.cluster.placement.Standing.Role.COLD;
import static io.ibid.cluster.placement.Standing.Role.LEADING;
import static io.ibid.cluster.placement.Standing.Role.RESIGNING;
import static io.ibid.cluster.placement.Standing.Role.WARM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.placement.Standing.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private static final ServerInfo SERVER = new ServerInfo("name", "127.0.0.1:1", "http://127.0.0.1:2", "demo", "1");

    @Test
    void a_lone_database_stays_with_its_leader() {
        assertThat(assign(List.of(Map.of("a", WARM), Map.of("a", LEADING)))).isEqualTo(Map.of("a", 1));
    }

    @Test
    void a_warm_follower_takes_over_before_a_cold_one_that_leads_less() {
        assertThat(assign(List.of(Map.of("a", COLD), Map.of("a", WARM, "b", LEADING))))
                .containsEntry("a", 1);
        assertThat(assign(List.of(Map.of(), Map.of("a", COLD)))).isEqualTo(Map.of("a", 1));
    }

    @Test
    void nothing_moves_to_a_server_that_is_catching_up() {
        assertThat(assign(List.of(Map.of("a", LEADING, "b", LEADING), Map.of("a", COLD, "b", COLD))))
                .isEqualTo(Map.of("a", 0, "b", 0));
    }

    @Test
    void a_leader_that_was_paused_loses_to_the_later_term() {
        Report stale = new Report(SERVER, Map.of("a", new Standing(LEADING, 3)));
        Report current = new Report(SERVER, Map.of("a", new Standing(LEADING, 9)));

        assertThat(Placement.assign(List.of(stale, current))).isEqualTo(Map.of("a", 1));
        assertThat(Placement.assign(List.of(current, stale))).isEqualTo(Map.of("a", 0));
    }

    @Test
    void a_new_database_goes_to_the_server_that_leads_least_whichever_opened_it_first() {
        Report busy =
                new Report(SERVER, Map.of("a", new Standing(LEADING, 0), "new", new Standing(WARM, Standing.NO_TERM)));
        Report idle =
                new Report(SERVER, Map.of("a", new Standing(WARM, 0), "new", new Standing(COLD, Standing.NO_TERM)));

        assertThat(Placement.assign(List.of(busy, idle))).isEqualTo(Map.of("a", 0, "new", 1));
    }

    @Test
    @Tag("slow")
    void rebalancing_moves_the_fewest_databases() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            int databases = 1 + random.nextInt(12);
            List<Map<String, Role>> servers = new ArrayList<>(List.of(follower(databases)));
            settle(servers, random);
            for (int step = 0; step < 8; step++) {
                if (servers.size() > 1 && random.nextInt(3) == 0) {
                    servers.remove(random.nextInt(servers.size()));
                    assertThat(settle(servers, random)).as("seed %d", seed).isZero();
                } else {
                    servers.add(random.nextInt(servers.size() + 1), follower(databases));
                    assertThat(settle(servers, random)).as("seed %d", seed).isEqualTo(databases / servers.size());
                }
                IntSummaryStatistics loads = servers.stream()
                        .mapToInt(roles -> count(roles, LEADING))
                        .summaryStatistics();
                assertThat(loads.getSum()).as("seed %d", seed).isEqualTo(databases);
                assertThat(loads.getMax() - loads.getMin()).as("seed %d", seed).isLessThanOrEqualTo(1);
            }
        }
    }

    /** Rebalances until no server resigns, while resignations end at random, and returns their number. */
    private static int settle(List<Map<String, Role>> servers, Random random) {
        int resignations = 0;
        while (true) {
            Map<String, Integer> leaders = assign(servers);
            leaders.forEach((topic, leader) -> assertThat(
                            IntStream.range(0, servers.size()).filter(other -> other != leader))
                    .as("a database is not given away while it is served")
                    .allMatch(other -> servers.get(other).get(topic) == WARM));
            for (int index = 0; index < servers.size(); index++) {
                for (Map.Entry<String, Role> replica : servers.get(index).entrySet()) {
                    if (leaders.getOrDefault(replica.getKey(), -1) == index) {
                        replica.setValue(LEADING);
                    } else if (replica.getValue() == LEADING) {
                        replica.setValue(RESIGNING);
                        resignations++;
                    }
                }
            }
            if (servers.stream().allMatch(roles -> count(roles, RESIGNING) == 0)) {
                return resignations;
            }
            servers.forEach(roles ->
                    roles.replaceAll((topic, role) -> role == RESIGNING && random.nextBoolean() ? WARM : role));
        }
    }

    private static Map<String, Role> follower(int databases) {
        Map<String, Role> roles = new TreeMap<>();
        IntStream.range(0, databases).forEach(i -> roles.put("database-" + i, WARM));
        return roles;
    }

    private static int count(Map<String, Role> roles, Role role) {
        return (int) roles.values().stream().filter(role::equals).count();
    }

    private static Map<String, Integer> assign(List<Map<String, Role>> servers) {
        return Placement.assign(servers.stream().map(PlacementTest::report).toList());
    }

    private static Report report(Map<String, Role> roles) {
        Map<String, Standing> standings = new HashMap<>();
        roles.forEach((topic, role) -> standings.put(topic, new Standing(role, 0)));
        return Report.decode(new Report(SERVER, standings).encode());
    }
}
