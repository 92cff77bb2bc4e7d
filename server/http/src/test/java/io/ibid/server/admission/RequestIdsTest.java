package io.ibid.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.threshold.ListenerThreshold;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
    private final RequestIds ids = new RequestIds();

    @Test
    void a_read_in_flight_displaces_no_write_of_its_credential() {
        try (Tuning.Scope scope = Tuning.production()
                .with(ListenerThreshold.REMEMBERED_REQUEST_IDS, 3)
                .install()) {
            write("quiet", "first");
            assertThat(ids.tryBegin("quiet", "read 1")).isTrue();
            assertThat(ids.tryBegin("quiet", "read 2")).isTrue();
            write("busy", "a");
            write("busy", "b");
            write("busy", "c");

            assertThat(ids.tryBegin("quiet", "first")).isFalse();
            assertThat(ids.tryBegin("busy", "a")).isTrue();
        }
    }

    @Test
    void an_id_is_taken_while_its_request_is_in_flight() {
        assertThat(ids.tryBegin("key", "a")).isTrue();
        assertThat(ids.tryBegin("key", "a")).isFalse();
        assertThat(ids.tryBegin("other", "a")).isTrue();

        ids.forget("key", "a");

        assertThat(ids.tryBegin("key", "a")).isTrue();
    }

    private void write(String credential, String id) {
        assertThat(ids.tryBegin(credential, id)).isTrue();
        ids.remember(credential, id);
    }
}
