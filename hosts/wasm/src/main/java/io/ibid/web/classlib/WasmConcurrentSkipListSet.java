package io.ibid.web.classlib;

import java.util.Iterator;
import java.util.TreeSet;

/** A sorted set that may change during an iteration. Its views of ranges may not. */
public final class WasmConcurrentSkipListSet<E> extends TreeSet<E> {
    @Override
    public Iterator<E> iterator() {
        return new SeekingIterator<>(isEmpty() ? null : first(), this::higher, this::remove);
    }
}
