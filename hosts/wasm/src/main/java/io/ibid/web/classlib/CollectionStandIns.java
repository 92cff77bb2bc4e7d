package io.ibid.web.classlib;

import io.ibid.core.platform.CollectionBackports;
import io.ibid.core.platform.StaticOf;
import io.ibid.core.platform.StreamBackports;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Collections and streams. */
public final class CollectionStandIns {
    private static final Set<Object> EMPTY_SET = new AbstractSet<>() {
        @Override
        public int size() {
            return 0;
        }

        @Override
        public Iterator<Object> iterator() {
            return Collections.emptyIterator();
        }
    };

    private static final Map<Object, Object> EMPTY_MAP = new AbstractMap<>() {
        @Override
        public Set<Entry<Object, Object>> entrySet() {
            return Collections.emptySet();
        }
    };

    private CollectionStandIns() {}

    /** TeaVM's empty collections throw in {@code remove} and {@code clear}, where the JDK's do nothing. */
    @StaticOf(Collections.class)
    public static Map<?, ?> emptyMap() {
        return EMPTY_MAP;
    }

    @StaticOf(Collections.class)
    public static Set<?> emptySet() {
        return EMPTY_SET;
    }

    /** The sorted collections below do not reject changes. The same callers run on the JVM, where they do. */
    @StaticOf(Collections.class)
    public static SortedMap<?, ?> emptySortedMap() {
        return new TreeMap<>();
    }

    @StaticOf(Collections.class)
    public static NavigableMap<?, ?> emptyNavigableMap() {
        return new TreeMap<>();
    }

    @StaticOf(Collections.class)
    public static SortedSet<?> emptySortedSet() {
        return new TreeSet<>();
    }

    @StaticOf(Collections.class)
    public static SortedMap<?, ?> unmodifiableSortedMap(SortedMap<?, ?> map) {
        return map;
    }

    @StaticOf(Collections.class)
    public static SortedSet<?> unmodifiableSortedSet(SortedSet<?> set) {
        return set;
    }

    /** An iterator over TeaVM's stream repeats the first bit for ever. */
    public static IntStream stream(BitSet bits) {
        int[] positions = new int[bits.cardinality()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = bits.nextSetBit(i == 0 ? 0 : positions[i - 1] + 1);
        }
        return IntStream.of(positions);
    }

    @StaticOf(ConcurrentHashMap.class)
    public static Set<?> newKeySet() {
        return Collections.newSetFromMap(new ConcurrentHashMap<>());
    }

    @StaticOf(CollectionBackports.class)
    public static Set<?> keySet(ConcurrentHashMap<?, ?> map) {
        return map.keySet();
    }

    /** TeaVM leaves out the delimiters after leading empty strings. */
    @StaticOf(Collectors.class)
    public static Collector<CharSequence, ?, String> joining(
            CharSequence delimiter, CharSequence prefix, CharSequence suffix) {
        return Collectors.collectingAndThen(
                Collectors.toList(), parts -> prefix + String.join(delimiter, parts) + suffix);
    }

    public static <E> boolean removeIf(CopyOnWriteArrayList<E> list, Predicate<? super E> filter) {
        return list.removeAll(list.stream().filter(filter).toList());
    }

    /** The build has redirected these calls to a backport, which needs a spliterator that TeaVM lacks. */
    @StaticOf(StreamBackports.class)
    public static <T> Stream<T> takeWhile(Stream<T> stream, Predicate<? super T> condition) {
        return stream.takeWhile(condition);
    }

    /**
     * TeaVM forgets the elements that it has seen whenever the stream pauses: between the parts of a concatenation, and
     * after each step of an iterator.
     */
    static <T> Stream<T> distinct(Stream<T> stream) {
        return stream.filter(new HashSet<T>()::add);
    }

    static IntStream distinct(IntStream stream) {
        return stream.filter(new HashSet<Integer>()::add);
    }

    static LongStream distinct(LongStream stream) {
        return stream.filter(new HashSet<Long>()::add);
    }

    static DoubleStream distinct(DoubleStream stream) {
        return stream.filter(new HashSet<Double>()::add);
    }

    /** TeaVM's removal can break the order of the heap. */
    public static <E> boolean remove(PriorityQueue<E> queue, Object element) {
        List<E> rest = new ArrayList<>(queue);
        boolean wasPresent = rest.remove(element);
        queue.clear();
        queue.addAll(rest);
        return wasPresent;
    }

    /**
     * TeaVM computes each successor before it is asked for, so it also applies the function to the element that ends
     * the stream.
     */
    @StaticOf(Stream.class)
    public static <T> Stream<T> iterate(T first, UnaryOperator<T> successor) {
        return Stream.generate(new Supplier<T>() {
            private Supplier<T> next = () -> first;

            @Override
            public T get() {
                T element = next.get();
                next = () -> successor.apply(element);
                return element;
            }
        });
    }
}
