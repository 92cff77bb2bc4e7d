package io.ibid.peer.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.watch.Watched;
import io.ibid.testkit.Wait;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WatchesTest {
    @Test
    void a_listener_is_called_only_when_the_state_has_changed() {
        AtomicInteger value = new AtomicInteger();
        AtomicInteger converted = new AtomicInteger(-1);
        Watched<Integer> watched = new Watched<>(Runnable::run, value::get);
        List<Integer> states = new CopyOnWriteArrayList<>();
        try (Stages stages = new Stages("test", IllegalStateException::new, error -> error);
                Watches watches = new Watches(stages, Runnable::run)) {
            watches.<Integer, Integer>watch(
                    watched::watch, now -> converted.updateAndGet(former -> now) / 3, states::add);
            while (value.get() < 6) {
                Wait.until(() -> converted.get() == value.get());
                value.incrementAndGet();
                watched.refresh();
            }

            Wait.until(() -> states.contains(2));
        }

        assertThat(states).containsExactly(0, 1, 2);
    }

    @Test
    void a_busy_listener_then_receives_only_the_newest_notified_state() {
        AtomicInteger value = new AtomicInteger();
        Watched<Integer> watched = new Watched<>(Runnable::run, value::get);
        List<String> states = new CopyOnWriteArrayList<>();
        CountDownLatch release = new CountDownLatch(1);
        try (Stages stages = new Stages("test", IllegalStateException::new, error -> error);
                Watches watches = new Watches(stages, Runnable::run)) {
            watches.<Integer, String>watch(watched::watch, Object::toString, state -> {
                states.add(state);
                release.await();
            });
            Wait.until(() -> states.contains("0"));
            for (int i = 1; i <= 3; i++) {
                value.set(i);
                watched.mayHaveChanged();
            }
            release.countDown();

            Wait.until(() -> states.contains("3"));
        }

        assertThat(states).containsExactly("0", "3");
    }

    @Test
    void a_stream_that_is_subscribed_after_the_close_completes() {
        List<String> events = new CopyOnWriteArrayList<>();
        try (Stages stages = new Stages("test", IllegalStateException::new, error -> error)) {
            Watches watches = new Watches(stages, Runnable::run);
            Flow.Publisher<String> states =
                    watches.publisher(new Watched<>(Runnable::run, () -> "state")::watch, Object::toString);
            watches.close();

            states.subscribe(new Flow.Subscriber<>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                    subscription.request(1);
                }

                @Override
                public void onNext(String state) {
                    events.add(state);
                }

                @Override
                public void onError(Throwable failure) {
                    events.add(failure.toString());
                }

                @Override
                public void onComplete() {
                    events.add("completed");
                }
            });
        }

        assertThat(events).containsExactly("completed");
    }
}
