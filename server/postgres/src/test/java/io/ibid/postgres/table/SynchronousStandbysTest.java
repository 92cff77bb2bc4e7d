package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SynchronousStandbysTest {
    @ParameterizedTest
    @ValueSource(strings = {"*", "a,*", "ANY 1 (*)", "first 2(a, IBID)", "1 (\"ibid\")", "\"*\""})
    void a_wildcard_or_the_name_matches(String setting) {
        assertThat(SynchronousStandbys.include(setting, "ibid")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ibid2", "ANY 1 (a, b)", "\"a, ibid\"", "\"a*\""})
    void other_names_do_not_match(String setting) {
        assertThat(SynchronousStandbys.include(setting, "ibid")).isFalse();
    }
}
