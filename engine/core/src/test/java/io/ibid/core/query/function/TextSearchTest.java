package io.ibid.core.query.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TextSearchTest {
    @Test
    void it_finds_what_the_jdk_finds() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            String text = text(random, random.nextInt(200));
            String part = text(random, random.nextInt(70));
            int from = random.nextInt(text.length() + 1);
            assertThat(new TextSearch(part).in(text, from)).isEqualTo(text.indexOf(part, from));
            int start = random.nextInt(text.length() + 1);
            String inside = text.substring(start, Math.min(text.length(), start + 40));
            assertThat(new TextSearch(inside).in(text, 0)).isEqualTo(text.indexOf(inside));
        }
    }

    private static String text(SplittableRandom random, int length) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < length; i++) {
            text.append((char) ('a' + random.nextInt(8) / 7));
        }
        return text.toString();
    }
}
