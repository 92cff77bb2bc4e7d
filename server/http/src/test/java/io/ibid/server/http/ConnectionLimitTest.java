package io.ibid.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionLimitTest {

    @ParameterizedTest
    @CsvSource({"1024, 512", "16384, 14336", "unlimited, -1"})
    void some_descriptors_are_left_for_the_store(String softLimit, int connections) {
        String limits = "Max processes  99  99  processes\nMax open files   " + softLimit + "   1048576   files\n";
        assertThat(ConnectionLimit.of(limits)).isEqualTo(connections);
    }
}
