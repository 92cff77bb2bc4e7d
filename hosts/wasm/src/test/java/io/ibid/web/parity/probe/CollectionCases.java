package io.ibid.web.parity.probe;

import static io.ibid.web.parity.probe.Transcript.calls;

import io.ibid.core.platform.CollectionBackports;
import io.ibid.core.platform.StreamBackports;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The JDK's collections and streams, as far as the engine calls them. The collections last through all rounds of a
 * case.
 */
final class CollectionCases {
    private final NavigableMap<Integer, Integer> tree = new TreeMap<>();
    private final NavigableSet<Integer> sorted = new TreeSet<>();
    private final LinkedHashMap<Integer, Integer> byAccess = new LinkedHashMap<>(2, 0.75f, true);
    private final List<Map<Integer, Integer>> maps = List.of(
            new HashMap<>(),
            new LinkedHashMap<>(),
            byAccess,
            new TreeMap<>(),
            new ConcurrentHashMap<>(),
            new ConcurrentSkipListMap<>());
    private final List<Collection<Integer>> collections = List.of(
            new ArrayList<>(),
            new ArrayDeque<>(),
            new ConcurrentLinkedQueue<>(),
            new CopyOnWriteArrayList<>(),
            new HashSet<>(),
            new LinkedHashSet<>(),
            new TreeSet<>(),
            new ConcurrentSkipListSet<>());
    private final Queue<Integer> heap = new PriorityQueue<>();
    private final BitSet bits = new BitSet();

    private static List<Integer> numbers(Random random) {
        return new ArrayList<>(random.ints(random.nextInt(12), 0, 30).boxed().toList());
    }

    void maps(Random random) {
        int kind = random.nextInt(maps.size());
        Map<Integer, Integer> map = maps.get(kind);
        Supplier<Integer> key = () -> random.nextInt(30);
        int drawn = key.get();
        calls(
                kind,
                () -> map.put(key.get(), 1),
                () -> map.putIfAbsent(key.get(), 2),
                () -> map.merge(key.get(), 3, (a, b) -> a > 2 ? null : a + b),
                () -> map.computeIfAbsent(key.get(), k -> k % 2 == 0 ? null : k),
                () -> map.computeIfPresent(key.get(), (k, v) -> v > 2 ? null : k),
                () -> map.compute(key.get(), (k, v) -> v == null ? k : null),
                () -> map.remove(key.get()),
                () -> map.containsKey(drawn) && map.remove(drawn, map.get(drawn) & 1),
                () -> map.replace(key.get(), 4),
                () -> map.getOrDefault(key.get(), -1),
                () -> map.values().removeIf(v -> v == drawn),
                () -> map.keySet().removeIf(k -> k / 2 == drawn),
                () -> map.equals(new HashMap<>(map)),
                map::hashCode,
                map::size,
                () -> map instanceof LinkedHashMap || map instanceof SortedMap ? new ArrayList<>(map.entrySet()) : map);
    }

    @SuppressWarnings("ModifyCollectionInEnhancedForLoop")
    void concurrent_collections_change_during_a_loop(Random random) {
        for (Map<Integer, Integer> map :
                List.<Map<Integer, Integer>>of(new ConcurrentHashMap<>(), new ConcurrentSkipListMap<>())) {
            numbers(random).forEach(number -> map.put(number, number));
            for (int key : map.keySet()) {
                if (key < 100) {
                    map.put(key + 100, map.remove(key));
                    map.put(key + 200, 0);
                }
            }
            Transcript.add(map);
            map.forEach((key, value) -> map.remove(key));
            Transcript.add(map);
        }
    }

    void collections(Random random) {
        int kind = random.nextInt(collections.size());
        Collection<Integer> all = collections.get(kind);
        int drawn = random.nextInt(30);
        calls(
                kind,
                () -> all.addAll(numbers(random)),
                () -> all.remove(drawn),
                () -> all.removeIf(n -> n % 7 == drawn),
                () -> all.removeAll(numbers(random)),
                () -> all instanceof Queue<?> queue ? queue.poll() : all.contains(drawn + 1),
                () -> all);
        calls(
                "heap",
                () -> heap.addAll(List.of(drawn, random.nextInt(30), random.nextInt(30))),
                () -> heap.remove(random.nextInt(30)),
                heap::poll,
                heap::poll);
    }

    void ranges(Random random) {
        int a = random.nextInt(30);
        int b = a + random.nextInt(5);
        boolean inclusive = random.nextBoolean();
        numbers(random).forEach(number -> tree.put(number, a));
        sorted.addAll(numbers(random));
        tree.subMap(b, b + 9).clear();
        sorted.headSet(a / 2).clear();
        calls(
                List.of(a, b, inclusive, tree.keySet(), sorted),
                () -> tree.floorEntry(a),
                () -> tree.ceilingEntry(a),
                () -> tree.higherKey(a),
                () -> tree.tailMap(a, inclusive),
                () -> tree.tailMap(a).isEmpty(),
                () -> tree.tailMap(a).firstKey(),
                () -> tree.headMap(a, inclusive).size(),
                () -> tree.subMap(a, inclusive, b, false),
                () -> new ArrayList<>(tree.descendingMap().values()),
                () -> tree.navigableKeySet().tailSet(a, inclusive),
                () -> new TreeMap<>(tree),
                tree::pollFirstEntry,
                tree::pollLastEntry,
                () -> sorted.floor(a),
                () -> sorted.higher(a),
                () -> sorted.tailSet(a),
                () -> sorted.headSet(a, inclusive),
                () -> sorted.tailSet(a, inclusive).first(),
                sorted::pollFirst,
                sorted::removeLast,
                () -> new ArrayList<>(
                        tree.subMap(a, true, b, inclusive).descendingMap().keySet()));
    }

    void lists_and_streams(Random random) {
        List<Integer> list = numbers(random);
        int n = random.nextInt(8);
        Comparator<Integer> coarse = Comparator.comparingInt(number -> number / 10);
        calls(
                List.of(list, n),
                list::reversed,
                list::getLast,
                list::hashCode,
                () -> StreamBackports.iterate(1, (int x) -> x < n, (int x) -> 2 * x)
                        .toArray(),
                () -> StreamBackports.toList(StreamBackports.takeWhile(list.stream(), x -> x > n))
                        .equals(list),
                () -> CollectionBackports.reversed(list),
                () -> list.lastIndexOf(n),
                () -> list.subList(1, n),
                () -> list.isEmpty() ? null : Collections.max(list, coarse),
                () -> Collections.binarySearch(new ArrayList<>(new TreeSet<>(list)), n),
                () -> Collections.disjoint(list, Set.of(n, 9, 10)),
                () -> List.copyOf(list).equals(list),
                () -> Collections.unmodifiableList(list).hashCode(),
                () -> list.stream().sorted(coarse.reversed()).toList(),
                () -> list.stream().max(coarse),
                () -> list.stream().min(coarse),
                () -> list.stream().skip(n).limit(2).toList(),
                () -> list.stream().limit(n).count(),
                () -> list.stream().distinct().toArray(),
                () -> list.stream().flatMap(x -> Stream.of(x, -x)).limit(n).toList(),
                () -> list.stream().takeWhile(x -> x > n).toList(),
                () -> Stream.concat(list.stream(), Stream.of(n))
                        .filter(x -> x <= n)
                        .findFirst(),
                () -> list.stream().collect(Collectors.groupingBy(x -> x % 3)),
                () -> list.stream().mapToLong(x -> x).distinct().sorted().toArray(),
                () -> list.stream().reduce(Integer::sum),
                () -> list.stream().flatMap(x -> Stream.of(x, -x)).anyMatch(x -> x == n),
                () -> IntStream.rangeClosed(3, n).toArray(),
                () -> list.stream().map(x -> "a".repeat(x % 2)).collect(Collectors.joining(",")),
                () -> Arrays.binarySearch(
                        list.stream().mapToInt(x -> x).distinct().sorted().toArray(), n),
                () -> Arrays.stream(list.toArray(), Math.min(n, list.size()), list.size())
                        .toList(),
                () -> Set.copyOf(list).contains(-n),
                () -> list.stream()
                        .flatMap(x -> Stream.of(x, -x))
                        .filter(x -> x < n)
                        .findFirst(),
                () -> {
                    list.sort(coarse);
                    list.subList(0, Math.min(n, list.size())).clear();
                    return list;
                });
    }

    /** TeaVM's streams pause between the parts of a concatenation, and after each step of an iterator. */
    void distinct_streams_that_pause(Random random) {
        List<Integer> first = numbers(random);
        List<Integer> second = numbers(random);
        Supplier<Stream<Integer>> both = () -> Stream.concat(first.stream(), second.stream());
        calls(
                List.of(first, second),
                () -> both.get().distinct().toList(),
                () -> both.get().distinct().count(),
                () -> both.get().distinct().sorted().toList(),
                () -> both.get().distinct().skip(2).limit(9).toList(),
                () -> both.get().mapToInt(x -> x).distinct().toArray(),
                () -> both.get().mapToLong(x -> x).distinct().toArray(),
                () -> both.get().mapToDouble(x -> x).distinct().count(),
                () -> {
                    List<Integer> iterated = new ArrayList<>();
                    first.stream().distinct().iterator().forEachRemaining(iterated::add);
                    return iterated;
                });
    }

    void bit_sets(Random random) {
        int a = random.nextInt(140);
        int b = a + random.nextInt(70);
        switch (random.nextInt(5)) {
            case 0 -> bits.set(a, b);
            case 1 -> bits.clear(a, b);
            case 2 -> bits.set(a, random.nextBoolean());
            case 3 -> bits.or(BitSet.valueOf(new byte[] {(byte) a, 0, 0, (byte) b, (byte) b, 0}));
            default -> bits.clear();
        }
        calls(
                List.of(a, b),
                bits::toByteArray,
                bits::cardinality,
                bits::isEmpty,
                () -> bits.nextSetBit(a),
                () -> bits.nextClearBit(a),
                () -> bits.stream().toArray(),
                () -> BitSet.valueOf(bits.toByteArray()).equals(bits.clone()));
    }
}
