package io.ibid.core.platform;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Newer methods of streams and optionals. */
public final class StreamBackports {

    private StreamBackports() {}

    public static <T> List<T> toList(Stream<T> stream) {
        return Intrinsics.FASTEST.toList(stream);
    }

    @StaticOf(Stream.class)
    public static <T> Stream<T> ofNullable(@Nullable T element) {
        return element == null ? Stream.empty() : Stream.of(element);
    }

    public static <T> Stream<T> takeWhile(Stream<T> stream, Predicate<? super T> condition) {
        Spliterator<T> source = stream.spliterator();
        Spliterator<T> prefix = new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED) {
            private boolean holds = true;

            @Override
            public boolean tryAdvance(Consumer<? super T> action) {
                boolean advanced = holds
                        && source.tryAdvance(element -> {
                            holds = condition.test(element);
                            if (holds) {
                                action.accept(element);
                            }
                        });
                return advanced && holds;
            }
        };
        return StreamSupport.stream(prefix, false).onClose(stream::close);
    }

    @StaticOf(Stream.class)
    public static <T> Stream<T> iterate(T first, Predicate<? super T> hasNext, UnaryOperator<T> next) {
        return takeWhile(Stream.iterate(first, next), hasNext);
    }

    @StaticOf(IntStream.class)
    public static IntStream iterate(int first, IntPredicate hasNext, IntUnaryOperator next) {
        return takeWhile(Stream.iterate(first, next::applyAsInt), hasNext::test).mapToInt(Integer::intValue);
    }

    public static boolean isEmpty(Optional<?> optional) {
        return !optional.isPresent();
    }

    public static boolean isEmpty(OptionalInt optional) {
        return !optional.isPresent();
    }

    public static <T> T orElseThrow(Optional<T> optional) {
        return optional.get();
    }

    public static int orElseThrow(OptionalInt optional) {
        return optional.getAsInt();
    }

    public static <T> void ifPresentOrElse(Optional<T> optional, Consumer<? super T> action, Runnable otherwise) {
        if (optional.isPresent()) {
            action.accept(optional.get());
        } else {
            otherwise.run();
        }
    }
}
