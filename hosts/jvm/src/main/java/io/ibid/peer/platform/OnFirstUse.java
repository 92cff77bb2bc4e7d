package io.ibid.peer.platform;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A part that is created at its first use, so that an opening loads none of its classes. Thread-safe. */
public final class OnFirstUse<T> implements Supplier<T> {
    private final Supplier<T> creation;
    private volatile @Nullable T part;

    /** @param creation runs under a lock, so it must not wait for another thread. It runs again after a failure */
    public OnFirstUse(Supplier<T> creation) {
        this.creation = creation;
    }

    @Override
    public T get() {
        T known = part;
        return known != null ? known : create();
    }

    private synchronized T create() {
        T known = part;
        if (known == null) {
            known = creation.get();
            part = known;
        }
        return known;
    }

    /** Runs the action only if the part exists. */
    public void ifCreated(Consumer<T> action) {
        T known = part;
        if (known != null) {
            action.accept(known);
        }
    }
}
