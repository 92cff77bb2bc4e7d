package io.ibid.core.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Calls each backport and the JDK's original with equal arguments, and compares results, failures and effects on the
 * arguments.
 */
class BackportsTest {
    static Stream<Method> backports() {
        return Stream.of(
                        ArrayBackports.class,
                        CollectionBackports.class,
                        IoBackports.class,
                        NumberBackports.class,
                        StreamBackports.class,
                        TextBackports.class)
                .flatMap(type -> Stream.of(type.getMethods()))
                .filter(method -> Modifier.isStatic(method.getModifiers()));
    }

    @ParameterizedTest
    @MethodSource("backports")
    @Tag("slow")
    void a_backport_behaves_like_the_original(Method backport) throws Exception {
        MethodHandle original = original(backport);
        MethodHandle ours = MethodHandles.lookup().unreflect(backport);
        int successes = 0;
        for (int seed = 0; seed < 200; seed++) {
            Object expected = outcome(original, arguments(backport, seed));
            boolean hasInvalidRange = backport.getParameterCount() == 6 && expected instanceof Class;
            if (!hasInvalidRange) {
                assertThat(outcome(ours, arguments(backport, seed)))
                        .as("seed %d", seed)
                        .isEqualTo(expected);
            }
            successes += expected instanceof Class ? 0 : 1;
        }
        assertThat(successes).isPositive();
    }

    private static MethodHandle original(Method backport) throws ReflectiveOperationException {
        Class<?>[] types = backport.getParameterTypes();
        StaticOf owner = backport.getAnnotation(StaticOf.class);
        Method method = owner != null
                ? owner.value().getMethod(backport.getName(), types)
                : (types[0] == Map.class ? SequencedMap.class : types[0])
                        .getMethod(backport.getName(), Arrays.copyOfRange(types, 1, types.length));
        return MethodHandles.publicLookup().unreflect(method);
    }

    private static Object outcome(MethodHandle method, List<Object> arguments) {
        try {
            Object result = method.asFixedArity().invokeWithArguments(arguments);
            return show(result)
                    + arguments.stream()
                            .filter(argument -> !(argument instanceof BaseStream))
                            .map(BackportsTest::show)
                            .toList();
        } catch (Throwable e) {
            return e instanceof IndexOutOfBoundsException ? IndexOutOfBoundsException.class : e.getClass();
        }
    }

    @SuppressWarnings("unchecked")
    private static String show(Object value) {
        return switch (value) {
            case Stream<?> stream -> stream.map(BackportsTest::show).toList().toString();
            case IntStream stream -> show(stream.boxed());
            case Matcher matcher -> "";
            case MatchResult match -> match.group();
            case ByteArrayInputStream in -> "unread " + in.available();
            case ByteArrayOutputStream out -> "written " + Arrays.hashCode(out.toByteArray());
            case byte[] bytes -> bytes.length + " bytes " + Arrays.hashCode(bytes);
            case OutputStream out -> "";
            case Predicate<?> test -> show(Stream.of("1", "1a").filter((Predicate<String>) test));
            case null, default -> Arrays.deepToString(new Object[] {value});
        };
    }

    private static List<Object> arguments(Method method, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return Stream.of(method.getParameterTypes())
                .map(type -> sample(type, random))
                .toList();
    }

    @SuppressWarnings("UnnecessaryStringBuilder") // it is the sample
    private static Object sample(Class<?> type, SplittableRandom random) {
        List<Integer> numbers = random.ints(random.nextInt(12), 0, 3).boxed().toList();
        Map<Integer, Integer> map = new LinkedHashMap<>();
        numbers.forEach(number -> map.put(number, map.size()));
        String text = any(random, "", " \t", "101101", "\u2003a 1\r\n\n22\u00a0 ", "%s\r\2", "-10");
        return switch (type.getSimpleName()) {
            case "int", "Object" -> any(random, -1, 0, 0, 1, 1, 2, 2, 3, 10);
            case "long" -> any(random, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong(), random.nextLong(-9, 9));
            case "short" -> (short) random.nextInt();
            case "float" -> Math.scalb(random.nextFloat(-1, 1), random.nextInt(-30, 20));
            case "double" -> any(random, Double.NaN, 0.0, random.nextDouble(-1, 1));
            case "byte[]" -> Arrays.copyOf(new byte[] {1, (byte) random.nextInt(-1, 2), 1}, numbers.size());
            case "long[]" -> numbers.stream().mapToLong(number -> number - 1L).toArray();
            case "Object[]" -> numbers.toArray();
            case "String", "CharSequence" -> text;
            case "StringBuilder" -> new StringBuilder(text);
            case "Pattern" -> Pattern.compile("[0-9]+");
            case "Matcher" -> Pattern.compile("[0-9]+").matcher(text);
            case "Duration" -> Duration.ofMillis(random.nextInt());
            case "List" -> new ArrayList<>(numbers);
            case "LinkedHashSet" -> new LinkedHashSet<>(numbers);
            case "NavigableSet" -> new TreeSet<>(numbers);
            case "Map" -> random.nextBoolean() ? map : new TreeMap<>(map);
            case "LinkedHashMap" -> map;
            case "ConcurrentHashMap" -> new ConcurrentHashMap<>(map);
            case "Stream" -> numbers.stream();
            case "Optional" -> numbers.stream().findFirst();
            case "OptionalInt" -> numbers.stream().mapToInt(number -> number).findFirst();
            case "OptionalLong" -> numbers.stream().mapToLong(number -> number).findFirst();
            case "ByteBuffer" -> ByteBuffer.allocate(12).position(numbers.size());
            case "InputStream" ->
                new ByteArrayInputStream(text.repeat(any(random, 1, 1, 8192)).getBytes(StandardCharsets.UTF_8));
            case "OutputStream", "ByteArrayOutputStream" -> new ByteArrayOutputStream();
            case "Predicate" -> (Predicate<Object>) value -> value.hashCode() < 2;
            case "IntPredicate" -> (IntPredicate) number -> number < 2;
            case "UnaryOperator" -> (UnaryOperator<Integer>) number -> number + 1;
            case "IntUnaryOperator" -> (IntUnaryOperator) number -> number + 1;
            case "Consumer" -> (Consumer<Integer>) number -> Objects.checkIndex(number, 1);
            case "Runnable" ->
                (Runnable) () -> {
                    throw new IllegalStateException();
                };
            default -> throw new AssertionError("add a sample of " + type);
        };
    }

    @SafeVarargs
    private static <T> T any(SplittableRandom random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void every_half_precision_number_and_every_tie_converts_as_in_the_jdk() {
        for (int bits = 0; bits < 1 << 16; bits++) {
            float exact = Float.float16ToFloat((short) bits);
            assertEquals(exact, NumberBackports.float16ToFloat((short) bits));
            float tie = (exact + Float.float16ToFloat((short) (bits + 1))) / 2;
            for (float value : new float[] {exact, tie, Math.nextUp(tie), Math.nextDown(tie), bits}) {
                float canonical = Float.isNaN(value) ? Float.NaN : value;
                assertEquals(Float.floatToFloat16(canonical), NumberBackports.floatToFloat16(canonical));
            }
        }
    }
}
