package io.ibid.core.sync.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeListerTest {

    @ParameterizedTest
    @CsvSource({
        "24, 25, SCAN",
        "25, 25, LOOK_UP",
        "1, 0, LOOK_UP",
        "100, 500, SCAN",
        "500, 500, LOOK_UP",
        "99, 501, SCAN",
        "100, 501, STOP",
        "99, , SCAN",
        "100, , STOP"
    })
    void the_scan_ends_when_it_has_cost_as_much_as_the_lookup(long foreign, Long lookup, ChangeLister.NextStep next) {
        assertThat(new ChangeLister.ListingBounds(10, 100, 500)
                        .after(foreign, lookup == null ? ChangeLister.NO_LOOKUP : lookup))
                .isEqualTo(next);
    }
}
