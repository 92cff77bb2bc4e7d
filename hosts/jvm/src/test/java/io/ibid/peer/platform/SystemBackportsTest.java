package io.ibid.peer.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemBackportsTest {
    @Test
    void a_lone_surrogate_is_rejected_before_the_file_changes(@TempDir Path folder) throws IOException {
        Path file = SystemBackports.writeString(folder.resolve("text"), "é😀");
        assertThatThrownBy(() -> SystemBackports.writeString(file, "a\ud83d"))
                .isInstanceOf(CharacterCodingException.class);
        assertThat(Files.readString(file)).isEqualTo("é😀");
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "-7, 3", "0, 6917529027641081856", "-6917529027641081856, 6917529027641081856"})
    void random_numbers_fill_both_halves_of_their_range_equally(long from, long to) {
        Random random = new Random(1);
        List<Long> drawn = Stream.generate(() -> SystemBackports.nextLong(random, from, to))
                .limit(10_000)
                .toList();
        assertThat(drawn).allMatch(number -> from <= number && number < to);
        assertThat(drawn).filteredOn(number -> number < (from + to) / 2).hasSizeBetween(4_800, 5_200);
    }

    @Test
    void an_empty_range_has_no_random_number() {
        assertThatIllegalArgumentException().isThrownBy(() -> SystemBackports.nextLong(new Random(1), 0));
    }
}
