package io.ibid.core.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DoubleTextTest {
    @Test
    void the_search_finds_the_digits_of_a_new_jdk() {
        SplittableRandom random = new SplittableRandom(1);
        Stream.of(
                        DoubleStream.of(2e23, 1e23, 1e7, 0.001, -100, Double.MAX_VALUE),
                        IntStream.range(-1074, 1024).mapToDouble(exponent -> Math.scalb(1.0, exponent)),
                        random.doubles(2_000, -100, 100),
                        random.longs(2_000).mapToDouble(Double::longBitsToDouble))
                .flatMapToDouble(numbers -> numbers)
                .filter(Double::isFinite)
                .forEach(number -> assertThat(DoubleText.search(number)).isEqualTo(Double.toString(number)));
    }
}
