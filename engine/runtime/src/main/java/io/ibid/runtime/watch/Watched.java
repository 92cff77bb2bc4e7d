package io.ibid.runtime.watch;

import io.ibid.core.env.LoopGuard;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value whose owner calls {@link #mayHaveChanged}. Its listeners then receive it on the loop, if it differs from the
 * last one that they have received. Without a listener the value is never computed, and the loop is not woken.
 */
public final class Watched<T> {
    /** Ends one listener's watch. Idempotent. Loop only. */
    public interface Registration {
        void cancel();
    }

    private final Executor loop;
    private final Supplier<T> source;
    private final Set<Watcher<?>> watchers = new LinkedHashSet<>();
    private final AtomicBoolean isRefreshDue = new AtomicBoolean();
    private volatile boolean isWatched;

    /** @param source is called on the loop */
    public Watched(Executor loop, Supplier<T> source) {
        this.loop = loop;
        this.source = source;
    }

    /**
     * Passes the present value to a listener before this method returns, and then each change. The listener must neither
     * block nor throw. Loop only.
     */
    public Registration watch(Consumer<T> listener) {
        return watchView(value -> value, listener);
    }

    /** As {@link #watch}, for a listener that receives a view of the value, and only the changes of that view. */
    public <V> Registration watchView(Function<T, V> view, Consumer<V> listener) {
        LoopGuard.assertOn(loop);
        Watcher<V> watcher = new Watcher<>(view, listener);
        watchers.add(watcher);
        isWatched = true;
        try {
            watcher.offer(source.get());
        } catch (RuntimeException | Error e) { // the caller gets no registration to cancel
            watcher.cancel();
            throw e;
        }
        return watcher;
    }

    /** Computes the value again soon. Several calls in a row cost one computation. Any thread. */
    public void mayHaveChanged() {
        if (isWatched && isRefreshDue.compareAndSet(false, true)) {
            loop.execute(() -> {
                isRefreshDue.set(false);
                refresh();
            });
        }
    }

    /** Computes the value again now, so that its listeners have it before a reply. Loop only. */
    public void refresh() {
        LoopGuard.assertOn(loop);
        if (!watchers.isEmpty()) {
            T value = source.get();
            List.copyOf(watchers).forEach(watcher -> watcher.offer(value));
        }
    }

    private final class Watcher<V> implements Registration {
        private final Function<T, V> view;
        private final Consumer<V> listener;
        private @Nullable V received;

        Watcher(Function<T, V> view, Consumer<V> listener) {
            this.view = view;
            this.listener = listener;
        }

        void offer(T value) {
            V next = view.apply(value);
            if (watchers.contains(this) && !next.equals(received)) {
                received = next;
                listener.accept(next);
            }
        }

        @Override
        public void cancel() {
            watchers.remove(this);
            isWatched = !watchers.isEmpty();
        }
    }
}
