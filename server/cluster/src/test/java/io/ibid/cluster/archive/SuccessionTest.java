package io.ibid.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.replication.LogPosition;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SuccessionTest {
    /** The earlier terms end with write 20. Their replay points follow the writes 10 and 15, at the offsets 100 and 150. */
    @ParameterizedTest
    @CsvSource({
        ", no complete base",
        "9, left a gap",
        "10, offset=100",
        "14, offset=100",
        "15, offset=150",
        "19, offset=150",
        "20, Resume"
    })
    void a_successor_continues_from_the_latest_point_that_the_archive_has_reached(
            @Nullable Long archived, String outcome) {
        List<ReplayPoints.Point> points = Stream.of(10, 15)
                .map(write -> new ReplayPoints.Point(write, new LogPosition(10L * write, 0, 0, 1, "", 0, 0)))
                .toList();
        assertThat(Succession.decide(archived == null ? null : stretchTo(archived), 20, points)
                        .toString())
                .contains(outcome);
    }

    private static Stretch stretchTo(long write) {
        Generation.Bound end = new Generation.Bound(Position.ofFormat1(write), 0, 0);
        return new Stretch(
                new Generation("1-a", Lineage.rootedIn("run"), "", "", end, end, true, false, 0, new TreeMap<>()),
                end.stamp());
    }
}
