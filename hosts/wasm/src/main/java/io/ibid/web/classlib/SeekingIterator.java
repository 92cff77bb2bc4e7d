package io.ibid.web.classlib;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An iterator that finds each element from its predecessor, so the collection may change between two steps. It looks
 * one element ahead, as the iterator of a skip list does.
 */
public final class SeekingIterator<E> implements Iterator<E> {
    private final Function<E, @Nullable E> successor;
    private final Consumer<E> removal;
    private @Nullable E next;
    private @Nullable E returned;

    SeekingIterator(@Nullable E first, Function<E, @Nullable E> successor, Consumer<E> removal) {
        this.next = first;
        this.successor = successor;
        this.removal = removal;
    }

    @Override
    public boolean hasNext() {
        return next != null;
    }

    @Override
    public E next() {
        E element = next;
        if (element == null) {
            throw new NoSuchElementException();
        }
        returned = element;
        next = successor.apply(element);
        return element;
    }

    @Override
    public void remove() {
        if (returned == null) {
            throw new IllegalStateException("There is no element to remove");
        }
        removal.accept(returned);
        returned = null;
    }
}
