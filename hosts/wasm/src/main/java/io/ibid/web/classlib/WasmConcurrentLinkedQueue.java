package io.ibid.web.classlib;

import java.util.AbstractQueue;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** A queue that may change during an iteration. */
public final class WasmConcurrentLinkedQueue<E> extends AbstractQueue<E> {
    private final ConcurrentSkipListMap<Long, E> byArrival = new ConcurrentSkipListMap<>();
    private long arrivals;

    @Override
    public boolean offer(E element) {
        byArrival.put(arrivals++, Objects.requireNonNull(element));
        return true;
    }

    @Override
    public @Nullable E poll() {
        return isEmpty() ? null : byArrival.remove(byArrival.firstKey());
    }

    @Override
    public @Nullable E peek() {
        return isEmpty() ? null : byArrival.get(byArrival.firstKey());
    }

    @Override
    public Iterator<E> iterator() {
        return byArrival.values().iterator();
    }

    @Override
    public int size() {
        return byArrival.size();
    }
}
