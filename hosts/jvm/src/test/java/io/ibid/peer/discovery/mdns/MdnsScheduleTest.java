package io.ibid.peer.discovery.mdns;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

final class MdnsScheduleTest {
    private long overdueAtMs = Long.MAX_VALUE;
    private final MdnsSchedule schedule = new MdnsSchedule(0, new Random(1), () -> overdueAtMs);
    private final List<Long> querySeconds = new ArrayList<>();
    private final List<Long> announcementSeconds = new ArrayList<>();

    private void run(int seconds, LongConsumer everyTenMs) {
        for (long nowMs = 0; nowMs < seconds * 1_000L; nowMs += 10) {
            everyTenMs.accept(nowMs);
            if (schedule.takeQuery(nowMs)) {
                querySeconds.add(nowMs / 1_000);
            }
            if (schedule.takeAnnouncement(nowMs)) {
                announcementSeconds.add(nowMs / 1_000);
            }
            assertThat(schedule.nextEventMs()).isGreaterThan(nowMs);
        }
    }

    @Test
    void a_new_peer_backs_off_to_one_query_a_minute() {
        run(200, nowMs -> {});
        assertThat(querySeconds).containsExactly(0L, 1L, 3L, 7L, 15L, 31L, 63L, 123L, 183L);
        assertThat(announcementSeconds).containsExactly(0L, 1L, 3L, 7L);
    }

    @Test
    void the_backoff_begins_with_the_first_query_that_is_sent() {
        run(10, nowMs -> {
            if (nowMs > 0 && nowMs < 3_000) {
                schedule.onSendFailed();
            }
        });
        assertThat(querySeconds).containsExactly(0L, 1L, 2L, 3L, 5L, 9L);
    }

    @Test
    void a_flood_of_queries_gets_one_announcement_a_second() {
        run(20, nowMs -> {
            schedule.onQueryHeard(nowMs);
            schedule.requestAnnouncement(nowMs);
        });
        assertThat(announcementSeconds).hasSize(20).doesNotHaveDuplicates();
        assertThat(querySeconds).containsExactly(0L, 1L, 3L, 7L);
    }

    @Test
    void many_responses_slow_the_queries_down_but_not_the_first_ones() {
        overdueAtMs = 0;
        run(70, nowMs -> schedule.onResponseHeard());
        assertThat(querySeconds).containsExactly(0L, 1L, 3L, 7L, 37L, 67L);
    }

    @Test
    void unicast_responses_are_rate_limited() {
        assertThat(List.of(0, 1, 49, 50).stream().map(schedule::takeUnicastResponse))
                .containsExactly(true, false, false, true);
    }
}
