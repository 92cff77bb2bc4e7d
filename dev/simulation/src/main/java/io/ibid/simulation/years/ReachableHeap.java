package io.ibid.simulation.years;

import io.ibid.core.store.record.Names;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap of one peer from the objects that it reaches, because all peers share a JVM. The search ends at
 * the simulator's objects, and so leaves out the disk and the page cache. The JDK's collections count by their elements.
 */
final class ReachableHeap {
    static final String DICTIONARIES = "dictionaries";

    private static final int HEADER_BYTES = 16;
    private static final int REFERENCE_BYTES = 4;
    private static final int ENTRY_BYTES = 32;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            if (!type.getName().startsWith("io.ibid.")) {
                return List.of();
            }
            List<Field> fields = new ArrayList<>(get(type.getSuperclass()));
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    fields.add(field);
                }
            }
            return fields;
        }
    };

    /** @param owner the class whose collection holds the object, directly or not; empty outside of collections */
    private record Reached(Object object, String owner) {}

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Reached> queue = new ArrayDeque<>();

    private ReachableHeap() {}

    /** Returns the bytes by the class that owns them. */
    static SortedMap<String, Long> of(Object root) {
        ReachableHeap heap = new ReachableHeap();
        SortedMap<String, Long> bytes = new TreeMap<>();
        heap.reach(root, "");
        for (Reached next = heap.queue.poll(); next != null; next = heap.queue.poll()) {
            bytes.merge(next.owner, HEADER_BYTES + heap.visit(next.object, next.owner), Long::sum);
        }
        return bytes;
    }

    private void reach(@Nullable Object object, String owner) {
        if (object != null && !object.getClass().getName().startsWith("io.ibid.simulation.") && seen.add(object)) {
            queue.add(new Reached(object, object instanceof Names ? DICTIONARIES : owner));
        }
    }

    /** Queues the objects to which this one refers, and returns its size without the header. */
    private long visit(Object object, String owner) {
        List<Field> fields = FIELDS.get(object.getClass());
        if (!fields.isEmpty()) {
            return fields.stream()
                    .mapToLong(field -> visitField(object, field, owner))
                    .sum();
        }
        return switch (object) {
            case String text -> text.length();
            case byte[] bytes -> bytes.length;
            case Object[] array -> REFERENCE_BYTES * reachAll(Arrays.asList(array), owner);
            case List<?> list -> REFERENCE_BYTES * reachAll(list, owner);
            case Collection<?> elements -> ENTRY_BYTES * reachAll(elements, owner);
            case Map<?, ?> map ->
                ENTRY_BYTES * reachAll(map.keySet(), owner) + REFERENCE_BYTES * reachAll(map.values(), owner);
            case AtomicReference<?> holder -> REFERENCE_BYTES * reachAll(Collections.singleton(holder.get()), owner);
            default -> object.getClass().isArray() ? (long) Long.BYTES * Array.getLength(object) : 0;
        };
    }

    private long reachAll(Collection<?> elements, String owner) {
        elements.forEach(element -> reach(element, owner));
        return elements.size();
    }

    private long visitField(Object object, Field field, String owner) {
        if (field.getType().isPrimitive()) {
            return Long.BYTES;
        }
        try {
            Object value = field.get(object);
            boolean isCollection = value instanceof Collection || value instanceof Map || value instanceof Object[];
            reach(
                    value,
                    owner.isEmpty() && isCollection
                            ? object.getClass().getNestHost().getSimpleName()
                            : owner);
            return REFERENCE_BYTES;
        } catch (IllegalAccessException cause) {
            throw new LinkageError("cannot read " + field, cause);
        }
    }
}
