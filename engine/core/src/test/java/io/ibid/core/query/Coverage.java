package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the constructs in generated statements and their plans. The constructs are derived from the records of the
 * syntax tree and the plan: each record, each enum constant, both values of a boolean, and each optional part present
 * and absent. So a construct that is added to the language is reported as uncovered at once.
 */
final class Coverage {
    private static final List<Class<?>> HOSTS =
            List.of(Command.class, Expression.class, Plan.class, Span.class, IndexShape.class, Projector.class);
    private static final Map<Class<?>, Kind> KINDS = new HashMap<>();
    private static final Map<Class<?>, Boolean> HOSTED = new HashMap<>();

    private final Map<String, int[]> counts = new HashMap<>();

    /** A type of record. */
    private record Kind(String name, List<Part> parts) {
        static Kind of(Class<?> type) {
            return KINDS.computeIfAbsent(type, it -> {
                String name = it.getName()
                        .replaceAll("^.*\\.", "")
                        .replace('$', '.')
                        .replaceFirst("^(Expression|Command)\\.", "");
                return new Kind(
                        name,
                        Arrays.stream(it.getRecordComponents())
                                .map(component -> Part.of(name, component))
                                .toList());
            });
        }
    }

    /** @param names the names of its values, if there are only a few */
    private record Part(
            Method accessor, String name, String absent, String present, boolean nullable, Map<Object, String> names) {
        static Part of(String kind, RecordComponent component) {
            component.getAccessor().setAccessible(true);
            String name = kind + "." + component.getName();
            return new Part(
                    component.getAccessor(),
                    name,
                    name + " absent",
                    name + " present",
                    component.getAnnotatedType().isAnnotationPresent(Nullable.class),
                    new HashMap<>());
        }

        String named(Object value) {
            return names.computeIfAbsent(value, it -> name + " " + it);
        }
    }

    void count(String thing) {
        counts.computeIfAbsent(thing, it -> new int[1])[0]++;
    }

    private int counted(String thing) {
        int[] count = counts.get(thing);
        return count == null ? 0 : count[0];
    }

    private static boolean isHosted(Class<?> type) {
        return HOSTED.computeIfAbsent(type, it -> HOSTS.contains(it.getNestHost()));
    }

    void requireEach(Collection<String> things, int least) {
        assertThat(things.stream()
                        .filter(thing -> counted(thing) < least)
                        .map(thing -> thing + ": " + counted(thing))
                        .toList())
                .as("met less than %s times", least)
                .isEmpty();
    }

    // ---- possible constructs

    /** Returns all constructs that an object of this type can contain. */
    static SortedSet<String> possible(Class<?> type) {
        SortedSet<String> names = new TreeSet<>();
        collect(type, names, new TreeSet<>());
        return names;
    }

    private static void collect(Class<?> type, SortedSet<String> names, SortedSet<String> seen) {
        if (!isHosted(type) || !seen.add(type.getName())) {
            return;
        }
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses()).forEach(it -> collect(it, names, seen));
        }
        if (!type.isRecord()) {
            return;
        }
        Kind kind = Kind.of(type);
        names.add(kind.name);
        for (Part part : kind.parts) {
            Class<?> of = part.accessor.getReturnType();
            if (part.nullable) {
                names.add(part.absent);
                names.add(part.present);
            }
            if (of == boolean.class) {
                names.add(part.name + " true");
                names.add(part.name + " false");
            } else if (of.isEnum()) {
                Arrays.stream(of.getEnumConstants()).forEach(it -> names.add(part.name + " " + it));
            } else if (of == List.class) {
                String element =
                        part.accessor.getGenericReturnType().getTypeName().replaceAll("^.*<(.*)>$", "$1");
                HOSTS.stream()
                        .flatMap(host -> Arrays.stream(host.getNestMembers()))
                        .filter(it -> it.getName().equals(element))
                        .forEach(it -> collect(it, names, seen));
            } else {
                collect(of, names, seen);
            }
        }
    }

    // ---- observed constructs

    void add(Object thing) {
        if (thing instanceof Collection<?> things) {
            things.forEach(this::add);
        } else if (isHosted(thing.getClass()) && thing instanceof Record record) {
            addRecord(record);
        } else if (thing instanceof Value value) {
            count("literal " + NaiveFunctions.type(value));
        }
    }

    private void addRecord(Record record) {
        Kind kind = Kind.of(record.getClass());
        count(kind.name);
        if (record instanceof Expression.Call call) {
            count("function " + call.name().toLowerCase(Locale.ROOT));
        }
        for (Part part : kind.parts) {
            Object value = value(part, record);
            if (part.nullable) {
                count(value == null ? part.absent : part.present);
            }
            if (value instanceof Boolean || value instanceof Enum) {
                count(part.named(value));
            } else if (value != null) {
                add(value);
            }
        }
    }

    private static @Nullable Object value(Part part, Record record) {
        try {
            return part.accessor.invoke(record);
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError(part.name, impossible);
        }
    }

    @Override
    public String toString() {
        TreeMap<String, Integer> sorted = new TreeMap<>();
        counts.forEach((thing, count) -> sorted.put(thing, count[0]));
        return sorted.toString();
    }
}
