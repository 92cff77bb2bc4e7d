package io.ibid.bench.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ibid.bench.Measurement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WebFiguresTest {
    private static List<Measurement> rows(String name, String... references) {
        List<String> lines = new ArrayList<>(List.of(references));
        for (String figure : List.of("syncMs", "reloadMs", "pauseMs", "memoryMb")) {
            lines.addAll(List.of(figure + ",ibid,10000,100", figure + ",ibid,100000,1300"));
        }
        lines.add("downloadMb,ibid,0,1.1");
        return new WebFigures(lines)
                .measurements().stream().filter(row -> row.bench().equals(name)).toList();
    }

    @Test
    void the_faster_reference_comes_first() {
        assertThat(rows("web/first-10k", "syncMs,rxdb,10000,400", "syncMs,pouchdb,10000,125"))
                .extracting(Measurement::reference, Measurement::ratio, Measurement::met)
                .containsExactly(tuple("pouchdb", 0.8, false), tuple("rxdb", 0.25, true));
    }

    @Test
    void without_a_reference_the_first_sync_meets_no_goal() {
        assertThat(rows("web/first-10k"))
                .extracting(Measurement::value, Measurement::met)
                .containsExactly(tuple(100.0, null));
    }

    @Test
    void thirteen_times_the_time_is_more_than_n_log_n() {
        assertThat(rows("web/time-growth"))
                .extracting(Measurement::value, Measurement::met)
                .containsExactly(tuple(13.0, false));
    }

    @Test
    void a_missing_figure_is_named() {
        assertThatThrownBy(new WebFigures(List.of())::measurements).hasMessageContaining("syncMs for 10000");
    }
}
