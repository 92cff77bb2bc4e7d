package io.ibid.runtime.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WatchedTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<Integer> received = new ArrayList<>();
    private int value;
    private final Watched<Integer> watched = new Watched<>(loop::add, () -> value);

    @Test
    void a_listener_gets_only_the_last_of_several_changes() {
        watched.watch(received::add);
        change(1);
        change(2);
        assertThat(loop).hasSize(1);
        loop.remove().run();
        change(2);
        loop.remove().run();

        assertThat(received).containsExactly(0, 2);
    }

    @Test
    void a_value_without_listeners_does_not_wake_the_loop() {
        change(1);
        watched.watch(received::add).cancel();
        change(2);

        assertThat(loop).isEmpty();
        assertThat(received).containsExactly(1);
    }

    @Test
    void a_view_is_passed_on_only_when_it_changes() {
        watched.watchView(now -> now / 2, received::add);
        for (int i = 1; i <= 3; i++) {
            change(i);
            loop.remove().run();
        }

        assertThat(received).containsExactly(0, 1);
    }

    @Test
    void a_watch_that_fails_at_its_start_does_not_stay() {
        assertThatThrownBy(() -> watched.watchView(now -> 1 / now, received::add))
                .isInstanceOf(ArithmeticException.class);
        change(1);

        assertThat(loop).isEmpty();
    }

    private void change(int next) {
        value = next;
        watched.mayHaveChanged();
    }
}
