package io.ibid.core.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LazyPartTest {
    private static final Timers TIMERS = (delayMs, task) -> () -> {};

    private final LazyPart<List<String>> part = new LazyPart<>(TIMERS, ArrayList::new);

    @Test
    void only_get_creates_the_part() {
        part.set("colour", calls -> calls.add("red"));
        part.ifCreated(calls -> calls.add("event"));

        assertThat(part.read(List::size, -1)).isEqualTo(-1);
        assertThat(part.get()).containsExactly("red").isSameAs(part.get());
    }

    @Test
    void a_new_part_gets_the_newest_value_of_each_setting() {
        part.set("colour", calls -> calls.add("red"));
        part.set("size", calls -> calls.add("large"));
        part.set("colour", calls -> calls.add("blue"));

        assertThat(part.get()).containsExactly("blue", "large");
    }

    @Test
    void an_existing_part_gets_each_call_at_once() {
        List<String> created = part.get();
        part.set("colour", calls -> calls.add("red"));
        part.ifCreated(calls -> calls.add("event"));

        assertThat(created).containsExactly("red", "event");
    }

    @Test
    void a_failed_creation_loses_no_setting() {
        boolean[] isFull = {true};
        part.set("colour", calls -> calls.add("red"));
        part.set("size", calls -> {
            if (isFull[0]) {
                throw new OutOfMemoryError();
            }
            calls.add("large");
        });
        assertThatThrownBy(part::get).isInstanceOf(OutOfMemoryError.class);
        isFull[0] = false;

        assertThat(part.get()).containsExactly("red", "large");
    }
}
