package io.ibid.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.threshold.ListenerThreshold;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

public class TokenBucketsTest {
    @Test
    public void buckets_limit_the_rate_of_recent_clients() {
        try (Tuning.Scope scope = Tuning.production()
                .with(ListenerThreshold.RATE_LIMIT_CLIENTS, 2)
                .install()) {
            AtomicLong nanos = new AtomicLong(-5);
            RateLimiter.TokenBuckets buckets =
                    new RateLimiter.TokenBuckets(Objects.requireNonNull(Rate.parse("2/10s")), nanos::get);
            assertThat(Stream.of("a", "a", "a", "b", "b").map(buckets::take))
                    .containsExactly(0L, 0L, 5_000_000_000L, 0L, 0L);
            nanos.addAndGet(5_000_000_000L);
            assertThat(Stream.of("a", "a", "c", "a", "b", "b").map(buckets::take))
                    .containsExactly(0L, 5_000_000_000L, 0L, 5_000_000_000L, 0L, 0L);
        }
    }
}
