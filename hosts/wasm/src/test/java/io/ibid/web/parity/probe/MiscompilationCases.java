package io.ibid.web.parity.probe;

import static io.ibid.web.parity.probe.Transcript.calls;

import io.ibid.core.platform.Hex;
import io.ibid.core.platform.StreamBackports;
import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Small programs that TeaVM gets wrong without our corrections, or that an optimizer could break. */
final class MiscompilationCases {
    private static int initializations;

    private interface WithField {
        String FIELD = "set " + initialize();

        int size();

        default String read() {
            return size() + FIELD;
        }
    }

    private record Chain(Chain next, float weight) {}

    private record Rope(Rope next, float weight) {}

    /** An effect, so that the compiler cannot run the initializer at start-up. */
    private static int initialize() {
        initializations++;
        return 1;
    }

    void a_default_method_reads_a_static_field_of_its_interface() {
        for (WithField each : List.<WithField>of(() -> 1, () -> 2)) {
            calls(initializations >= 0, each::read);
        }
    }

    void a_cast_to_float_rounds() {
        List.of(0.1, 0.5).forEach(number -> calls(number, () -> (float) (double) number == number));
    }

    void empty_collections_allow_removals() {
        calls(
                "a",
                () -> Collections.emptyMap().remove("a"),
                () -> Collections.emptySet().remove("a"));
    }

    void an_iterator_over_bits_advances() {
        Iterator<Integer> bits = BitSet.valueOf(new byte[] {5}).stream().iterator();
        calls(5, bits::next, bits::next, bits::hasNext);
    }

    void a_deque_keeps_its_place_after_a_removal() {
        Deque<Integer> deque = new ArrayDeque<>(List.of(1, 2, 3, 4, 5, 6, 7, 8));
        calls(deque, () -> deque.removeIf(number -> number == 6 || number == 7), () -> deque);
    }

    void doubles_print_their_shortest_digits() {
        List.of(2e23, 0x1p53 + 2, 1.8014398509481988E16, Double.MIN_VALUE, 1e7, 1e-3)
                .forEach(number -> calls(number, () -> "" + (double) number));
    }

    void changes_of_case_have_special_cases() {
        List.of("straße", "ΟΔΟΣ ΟΣΑ", "İﬁŉǅ", "𐐀𐐨")
                .forEach(text -> calls(text, () -> text.toUpperCase(Locale.ROOT), () -> text.toLowerCase(Locale.ROOT)));
    }

    void the_remainder_of_doubles_is_exact() {
        List.of(1.0, 1e300, -0.2).forEach(number -> calls(number, () -> number % 0.1));
    }

    void what_would_trap_throws() {
        for (int number : new int[] {0, -1}) {
            calls(
                    number,
                    () -> Integer.MIN_VALUE / number,
                    () -> Long.MIN_VALUE / number,
                    () -> 1 % number,
                    () -> new byte[number],
                    () -> new int[0][number]);
        }
        for (Object object : new Object[] {null, 1, "a"}) {
            calls(
                    object,
                    () -> ((String) object).length(),
                    () -> ((CharSequence) object).length(),
                    () -> ((byte[]) object).length,
                    () -> {
                        System.arraycopy(new String[2], 1, new Object[2], 1, Integer.MAX_VALUE);
                        return null;
                    });
        }
    }

    void classes_of_the_same_shape_stay_distinct() {
        for (Object each : List.of(new Chain(null, 1), new Rope(null, 1))) {
            calls(
                    each.getClass().getName(),
                    () -> each instanceof Chain,
                    () -> each instanceof Rope,
                    () -> ((Chain) each).next() == null && ((Chain) each).weight() > 0,
                    () -> ((Rope) each).next() == null && ((Rope) each).weight() > 0);
        }
    }

    void lambdas_of_the_same_shape_keep_their_interfaces_and_captures() {
        for (String text : new String[] {null, "a"}) {
            int[] numbers = text == null ? null : new int[2];
            WithField first = () -> text.length();
            IntSupplier second = () -> numbers.length;
            for (Object each : List.of(first, second)) {
                calls(
                        text,
                        () -> each.getClass() == first.getClass(),
                        () -> ((WithField) each).size(),
                        () -> ((IntSupplier) each).getAsInt());
            }
        }
    }

    void a_null_is_caught_only_by_the_handlers_around_it() {
        for (int nulls = 0; nulls < 16; nulls++) {
            String[] texts = new String[4];
            for (int i = 0; i < texts.length; i++) {
                texts[i] = (nulls >> i & 1) == 1 ? null : "a".repeat(i);
            }
            calls(nulls, () -> readAroundHandlers(texts));
        }
    }

    private static int readAroundHandlers(String[] texts) {
        Transcript.add(texts[0].length());
        try {
            Transcript.add(texts[1].length());
        } catch (RuntimeException e) {
            Transcript.add(texts[2].length());
        } finally {
            Transcript.add("finally");
        }
        return texts[3].length();
    }

    void a_record_compares_doubles_as_on_the_jvm() {
        for (double number : new double[] {0, Double.NaN}) {
            calls(number, () -> -number, () -> new Value.Float(number).equals(new Value.Float(-number)));
        }
    }

    void numbers_are_rounded_to_the_nearest() {
        List.of("4.9E-324", "0.803055317021914809e38", "2.7712183E24", "110", "-2.5", "0.49999999999999994")
                .forEach(text -> calls(
                        text,
                        () -> Double.parseDouble(text),
                        () -> Math.round(Double.parseDouble(text)),
                        () -> Math.rint(Double.parseDouble(text)),
                        () -> new BigDecimal(text).toBigInteger().doubleValue(),
                        () -> new BigDecimal(text).round(new MathContext(2))));
    }

    void a_surrogate_pair_is_encoded_at_any_position() {
        IntStream.range(0, 1100)
                .forEach(before -> Transcript.add(("a".repeat(before) + "😀a").getBytes(StandardCharsets.UTF_8)));
    }

    void malformed_encodings_are_rejected() {
        calls("overlong", () -> StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(Hex.parse("c080"))));
        List.of("=", "a:b-")
                .forEach(text -> calls(text, () -> Base64.getDecoder().decode(text)));
    }

    void clearing_a_range_leaves_what_follows() {
        SortedSet<Integer> set = new TreeSet<>(List.of(1, 2, 3));
        set.headSet(2).clear();
        Transcript.add(set);
    }

    void leading_empty_strings_are_joined() {
        Transcript.add(Stream.of("", "a").collect(Collectors.joining(",")));
    }

    void long_durations_saturate() {
        Transcript.add(TimeUnit.SECONDS.toMillis(Long.MAX_VALUE / 2));
    }

    void a_stream_computes_no_successor_of_its_end() {
        int[] next = {1, -1};
        calls(
                next,
                () -> StreamBackports.iterate(0, (int at) -> at >= 0, (int at) -> next[at])
                        .toArray());
    }

    void a_product_of_decimals_does_not_overflow() {
        Transcript.add(BigDecimal.valueOf(Long.MIN_VALUE).multiply(BigDecimal.valueOf(-1)));
    }

    void text_may_begin_with_a_low_surrogate() {
        Transcript.add((Character.MIN_LOW_SURROGATE + "a").offsetByCodePoints(1, -1));
    }
}
