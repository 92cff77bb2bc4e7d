package io.ibid.peer.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CompletionsTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Completions completions = new Completions(threads);

    @AfterEach
    void close() {
        threads.shutdownNow();
    }

    @Test
    void every_part_runs_once() throws Exception {
        List<Integer> ran = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch all = new CountDownLatch(10_000);
        for (int i = 0; i < 10_000; i++) {
            int number = i;
            completions.add(() -> {
                ran.add(number);
                all.countDown();
            });
        }
        all.await();
        assertThat(ran)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 10_000).boxed().toList());
    }

    @Test
    void parts_that_block_for_ever_delay_no_other_part() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        CountDownLatch others = new CountDownLatch(100);
        for (int i = 0; i < 100; i++) {
            if (i % 10 == 0) {
                completions.add(() -> await(never));
            }
            completions.add(others::countDown);
        }
        assertThat(others.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        never.countDown();
    }

    @Test
    void a_part_can_wait_for_one_behind_it() throws Exception {
        CountDownLatch last = new CountDownLatch(1);
        CountDownLatch first = new CountDownLatch(1);
        completions.add(() -> {
            completions.add(last::countDown);
            await(last);
            first.countDown();
        });
        assertThat(first.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
