package io.ibid.core.platform;

import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Newer methods of collections. */
public final class CollectionBackports {

    private CollectionBackports() {}

    public static <E> E getFirst(List<E> list) {
        requireElement(list);
        return list.get(0);
    }

    public static <E> E getLast(List<E> list) {
        requireElement(list);
        return list.get(list.size() - 1);
    }

    public static <E> E removeFirst(List<E> list) {
        requireElement(list);
        return list.remove(0);
    }

    public static <E> E removeFirst(LinkedHashSet<E> set) {
        return removeNext(set.iterator());
    }

    public static <E> E removeLast(List<E> list) {
        requireElement(list);
        return list.remove(list.size() - 1);
    }

    public static <E> E removeLast(NavigableSet<E> set) {
        requireElement(set);
        return set.pollLast();
    }

    public static <E> void addFirst(List<E> list, E element) {
        list.add(0, element);
    }

    public static <E> void addLast(List<E> list, E element) {
        list.add(element);
    }

    /** Unlike the JDK's view, this one cannot be modified. */
    public static <E> List<E> reversed(List<E> list) {
        return new AbstractList<>() {
            @Override
            public E get(int index) {
                return list.get(list.size() - 1 - index);
            }

            @Override
            public int size() {
                return list.size();
            }
        };
    }

    public static <K, V> Map.@Nullable Entry<K, V> firstEntry(Map<K, V> map) {
        return map.isEmpty()
                ? null
                : new AbstractMap.SimpleImmutableEntry<>(
                        map.entrySet().iterator().next());
    }

    public static <K, V> Map.@Nullable Entry<K, V> pollFirstEntry(Map<K, V> map) {
        Map.Entry<K, V> first = firstEntry(map);
        if (first != null) {
            removeNext(map.entrySet().iterator());
        }
        return first;
    }

    public static <K, V> @Nullable V putLast(LinkedHashMap<K, V> map, K key, V value) {
        V before = map.remove(key);
        map.put(key, value);
        return before;
    }

    @StaticOf(LinkedHashMap.class)
    public static <K, V> LinkedHashMap<K, V> newLinkedHashMap(int entries) {
        return new LinkedHashMap<>((int) Math.ceil(entries / 0.75));
    }

    /** Android declares another return type. */
    public static <K, V> ConcurrentHashMap.KeySetView<K, ?> keySet(ConcurrentHashMap<K, V> map) {
        return (ConcurrentHashMap.KeySetView<K, ?>) ((Map<K, V>) map).keySet();
    }

    private static void requireElement(Collection<?> collection) {
        if (collection.isEmpty()) {
            throw new NoSuchElementException();
        }
    }

    private static <E> E removeNext(Iterator<E> elements) {
        E next = elements.next();
        elements.remove();
        return next;
    }
}
