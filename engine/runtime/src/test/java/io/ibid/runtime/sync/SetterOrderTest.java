package io.ibid.runtime.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SetterOrderTest {
    private final SetterOrder order = new SetterOrder();
    private final List<String> ended = new ArrayList<>();

    @Test
    void setters_run_in_order_even_after_a_failure() {
        List<Consumer<Throwable>> inFlight = new ArrayList<>();
        order.add(inFlight::add, failure -> ended.add("slow"));
        order.add(
                done -> {
                    throw new IllegalStateException("broken");
                },
                failure -> ended.add(failure.getMessage()));
        for (int i = 0; i < 100_000; i++) {
            order.whenIdle(() -> {});
        }
        order.whenIdle(() -> ended.add("idle"));
        assertThat(ended).isEmpty();

        inFlight.getFirst().accept(null);

        assertThat(ended).containsExactly("slow", "broken", "idle");
    }
}
