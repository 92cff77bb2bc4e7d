package io.ibid.transfer.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextEncodingTest {
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private static void assertReadsBack(String text, Charset encoding) throws IOException {
        byte[] bytes = text.getBytes(encoding);
        assertThat(new String(bytes, TextEncoding.of(bytes))).isEqualTo(text);
    }

    /** Returns a table of the countries whose names the encoding can write. */
    private static String countries(String language, Charset encoding) {
        return Stream.of(Locale.getISOCountries())
                .map(code -> code + ";" + Locale.of("", code).getDisplayCountry(Locale.of(language)) + ";7,50\r\n")
                .filter(encoding.newEncoder()::canEncode)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Straße", "5 €", "20°C", "O’Brien", "Škoda", "“São Paulo”"})
    void one_word_beyond_ascii_suffices(String word) throws IOException {
        for (Charset encoding : List.of(UTF_8, WINDOWS)) {
            assertReadsBack("id,name\n" + "1,Tea and milk\n".repeat(200) + "2," + word + "\n", encoding);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "id,name\n1,Tea\0\n", "id,name\n1,Milk\0\n"})
    void ascii_is_utf_8_also_with_a_zero_byte(String text) throws IOException {
        assertThat(TextEncoding.of(text.getBytes(UTF_8))).isEqualTo(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "windows-1252"})
    void the_first_accent_may_come_late(Charset encoding) throws IOException {
        assertReadsBack("1,Tea and milk\n".repeat(3_000) + "2,Café\n", encoding);
    }

    @ParameterizedTest
    @CsvSource({
        "de,windows-1252",
        "is,windows-1252",
        "fr,x-MacRoman",
        "es,x-MacRoman",
        "ru,windows-1251",
        "ja,Shift_JIS",
        "zh,GBK"
    })
    void a_table_reads_back_in_its_code_page_as_in_utf_8(String language, Charset encoding) throws IOException {
        assertReadsBack(countries(language, encoding), encoding);
        assertReadsBack(countries(language, UTF_8), UTF_8);
    }
}
