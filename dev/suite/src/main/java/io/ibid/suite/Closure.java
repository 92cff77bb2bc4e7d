package io.ibid.suite;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;

/** The transitive closure in a graph. */
final class Closure {
    private Closure() {}

    /** Returns the roots with all that can be reached from them. */
    static <T> Set<T> of(Collection<T> roots, Function<T, Collection<T>> successors) {
        Set<T> reached = new LinkedHashSet<>();
        Deque<T> pending = new ArrayDeque<>(roots);
        while (!pending.isEmpty()) {
            T next = pending.remove();
            if (reached.add(next)) {
                pending.addAll(successors.apply(next));
            }
        }
        return reached;
    }
}
