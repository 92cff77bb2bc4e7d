package io.ibid.peer.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class UninterruptiblyTest {
    private final CountDownLatch open = new CountDownLatch(0);

    @Test
    void an_interrupt_is_deferred_until_the_wait_ends() {
        Uninterruptibly.await(open::await);
        assertThat(Thread.interrupted()).isFalse();

        Thread.currentThread().interrupt();
        String result = Uninterruptibly.get(() -> {
            open.await();
            return "done";
        });
        assertThat(Thread.interrupted()).isTrue();
        assertThat(result).isEqualTo("done");
    }

    @Test
    void a_failure_keeps_the_interrupt() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> Uninterruptibly.get(() -> {
                    open.await();
                    throw new IOException();
                }))
                .isInstanceOf(IOException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
