package io.ibid.acceptance.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The latencies that the SDK guarantees. */
@Tag("slow")
@Tag("alone")
class PromptnessTest {
    @TempDir
    private Path folder;

    private Ditto open() {
        return DittoFactory.create(
                new DittoConfig.Builder("shop").persistenceDirectory(folder).build());
    }

    @Test
    @Tag("long") // an upper bound on a time
    void a_second_open_fails_within_three_seconds() {
        try (Ditto first = open()) {
            long begunNs = System.nanoTime();

            assertThatThrownBy(this::open).isInstanceOf(DittoException.StoreException.class);

            assertThat(Duration.ofNanos(System.nanoTime() - begunNs)).isLessThan(Duration.ofSeconds(3));
        }
    }

    @Test
    @Tag("long") // an upper bound on a time
    void an_observer_of_the_sync_status_is_called_about_every_half_second() throws Exception {
        try (Ditto ditto = open()) {
            CountDownLatch calls = new CountDownLatch(4);

            ditto.getStore().registerObserver("SELECT * FROM system:data_sync_info", result -> calls.countDown());

            assertThat(calls.await(2_700, TimeUnit.MILLISECONDS)).isTrue();
        }
    }
}
