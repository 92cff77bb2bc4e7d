package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.years.YearlyCost;
import io.ibid.simulation.years.YearsRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Costs follow the live data, and not the age of a database. docs/operations/growth.md has the printed figures. */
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
}
