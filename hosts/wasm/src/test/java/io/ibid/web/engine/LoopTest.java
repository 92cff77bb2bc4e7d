package io.ibid.web.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopTest {
    private final TestLoop host = new TestLoop();
    private final Loop loop = host.loop();
    private final List<String> ran = new ArrayList<>();

    @Test
    void uncancelled_timers_fire_in_order_of_their_deadlines() {
        loop.after(Long.MAX_VALUE, () -> ran.add("never"));
        loop.after(20, () -> ran.add("second"));
        loop.after(20, () -> ran.add("third"));
        loop.after(10, () -> ran.add("first"));
        loop.after(5, () -> ran.add("cancelled")).cancel();
        loop.after(0, () -> ran.add("cancelled")).cancel();
        host.advance(19);
        assertThat(ran).containsExactly("first");
        host.advance(1);
        assertThat(ran).containsExactly("first", "second", "third");
    }

    @Test
    void a_task_that_throws_does_not_stop_the_loop() {
        loop.onFailure(failure -> ran.add(String.valueOf(failure.getMessage())));
        loop.execute(() -> {
            throw new AssertionError("broken");
        });
        loop.execute(() -> ran.add("next"));
        host.settle();
        assertThat(ran).containsExactly("broken", "next");
    }
}
