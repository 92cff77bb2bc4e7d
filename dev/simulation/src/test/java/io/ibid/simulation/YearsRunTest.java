package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.years.MeteredPeer;
import io.ibid.simulation.years.YearlyCost;
import io.ibid.simulation.years.YearsRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Costs follow the live data, and not the age of a database. docs/reference/growth.md has the printed figures. */
class YearsRunTest {
    @Test
    @Tag("long")
    void the_fifth_year_costs_little_more_than_the_second() {
        YearsRun run = YearsRun.play();
        List<String> overgrown = new ArrayList<>();
        run.costs().forEach((name, cost) -> {
            System.out.println(name + ": " + cost);
            assertThat(cost.bounded(YearlyCost.EARLY_YEAR)).as(name).isPositive();
            cost.overgrown().forEach(part -> overgrown.add(name + ": " + part));
        });
        System.out.println(run.timeOpenings());
        assertThat(overgrown).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"E, 1200, ''", "E, 2000, E", "E, 50000, E sum", "M a, 50000, ''"})
    void no_part_hides_behind_a_larger_one(String part, long lastBytes, String overgrown) {
        YearlyCost cost = new YearlyCost(YearlyCost.Meter.DISK);
        cost.add(YearlyCost.EARLY_YEAR, Map.of("D", 100_000L, part, 1_000L));
        cost.add(YearlyCost.LAST_YEAR, Map.of("D", 100_000L, part, lastBytes));
        assertThat(String.join(" ", cost.overgrown())).isEqualTo(overgrown);
    }

    @ParameterizedTest
    @CsvSource({"M a, 4097, ''", "M a, 5000, M a", "M s, 30, ''", "M b, 30, M b sum", "H 0, 30, H 0 sum"})
    void an_opening_grows_only_by_the_stores_and_the_resident_actors(String part, long lastReads, String overgrown) {
        YearlyCost cost = new YearlyCost(YearlyCost.Meter.OPENING);
        cost.add(YearlyCost.EARLY_YEAR, Map.of("D", 30L, part, 10L));
        cost.add(YearlyCost.LAST_YEAR, Map.of("D", 30L, part, lastReads));
        assertThat(String.join(" ", cost.overgrown())).isEqualTo(overgrown);
    }

    @Test
    void archiving_the_actors_removes_only_their_reads_from_an_opening() {
        VirtualTime time = new VirtualTime();
        MeteredPeer till = new MeteredPeer(time, MeteredPeer.network(time), 1);
        till.peer().start(List.of(), List.of());
        for (int dish = 0; dish < 20; dish++) {
            till.execute("INSERT INTO menu INITIAL DOCUMENTS ({'_id': :a, 'price': :a})", Value.of(dish));
        }
        Map<String, Long> resident = readsOfOpening(till.copy());
        Map<String, Long> archived = readsOfOpening(till.copyWithArchivedActors());
        assertThat(resident.remove("M a")).isGreaterThan(20);
        assertThat(archived.remove("M a"))
                .as("two actors and the end of the scan")
                .isEqualTo(3);
        assertThat(archived).isEqualTo(resident);
    }

    private static Map<String, Long> readsOfOpening(MeteredPeer stopped) {
        stopped.peer().start(List.of(), List.of());
        return stopped.takeReads();
    }
}
