package io.ibid.core.env;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the database that is created at its first use, so that an opening loads none of its classes. Until then,
 * its settings wait here. Loop only, but any thread may {@link #get} a part that exists.
 */
public final class LazyPart<T> {
    private final Timers timers;
    private final Supplier<T> creation;

    /** The newest call of each setter, in the order of their first calls. */
    private final Map<Object, Consumer<T>> settings = new LinkedHashMap<>();

    private volatile @Nullable T part;

    /** @param creation runs again after a failure */
    public LazyPart(Timers timers, Supplier<T> creation) {
        this.timers = timers;
        this.creation = creation;
    }

    public T get() {
        T known = part;
        if (known != null) {
            return known;
        }
        timers.assertOnLoop();
        T created = creation.get();
        for (Consumer<T> setter : settings.values()) {
            setter.accept(created);
        }
        part = created;
        settings.clear();
        return created;
    }

    /** Calls the setter now, or else when the part is created, unless a later one with the same key replaces it. */
    public void set(Object key, Consumer<T> setter) {
        T known = part;
        if (known == null) {
            settings.put(key, setter);
        } else {
            setter.accept(known);
        }
    }

    public void ifCreated(Consumer<T> action) {
        T known = part;
        if (known != null) {
            action.accept(known);
        }
    }

    /** Returns the result of the query, or the fallback if the part does not exist. */
    public <R> R read(Function<T, R> query, R fallback) {
        T known = part;
        return known == null ? fallback : query.apply(known);
    }
}
