package io.ibid.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the responses, ~ is a line break and ' a double quote. */
class EnvelopeTest {
    private static String decode(String text) {
        return text.replace('~', '\n').replace('\'', '"');
    }

    private static Envelope open(String response) {
        return new Envelope(new ByteArrayInputStream(decode(response).getBytes(UTF_8)), new Cancellation());
    }

    private static List<Value> rows(String response) {
        List<Value> rows = new ArrayList<>();
        try (Envelope envelope = open(response)) {
            for (Value row = envelope.next(); row != null; row = envelope.next()) {
                rows.add(row);
            }
        }
        return rows;
    }

    @Test
    void members_behind_the_rows_are_known_after_the_last_row() {
        try (Envelope envelope = open("{'before':1,'items':[{}],'after':[2]}")) {
            assertThat(envelope.get("before")).isEqualTo(Value.of(1));
            assertThat(envelope.next()).isEqualTo(Value.Struct.EMPTY);
            assertThat(envelope.get("after")).isEqualTo(Value.MISSING);
            assertThat(envelope.next()).isNull();
            assertThat(envelope.get("after")).isEqualTo(Json.parse("[2]"));
            assertThat(envelope.next()).isNull();
        }
    }

    @Test
    void without_rows_all_members_are_known_at_once() {
        try (Envelope envelope = open("{'items':[],'after':2}")) {
            assertThat(envelope.get("after")).isEqualTo(Value.of(2));
        }
    }

    @Test
    void rows_have_the_values_that_the_core_reads() {
        String row = "{'items':[1,1.0,-0.0,5e-324,-9223372036854775808,true,false,null,'😀\\u0000',{'😀':{}}],'"
                + "n".repeat(100_000) + "':[]}";
        assertThat(rows("{'items':[" + row + "]}")).containsExactly(Json.parse(decode(row)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ~[]                      | line 2: it is not a JSON object
            <html>                   | line 1: Unexpected character ('<'
            {'items':[{},~7]}        | line 2: a row is not an object
            {'items':[{}~~{}]}       | line 3: Unexpected character ('{'
            {'items':[{},~{'a':      | line 2: Unexpected end-of-input
            {'items':[{}]            | line 1: Unexpected end-of-input
            """)
    void a_broken_response_fails_with_its_line(String response, String problem) {
        assertThatThrownBy(() -> rows(response))
                .hasMessageStartingWith("cannot parse the server's response, " + problem);
    }

    @Test
    @Tag("slow")
    void each_row_has_a_limit() {
        String largest = "{'':'" + "x".repeat(Envelope.SIZE_MAX - 1) + "'}";
        assertThat(rows("{'items':[" + largest + "," + largest + "]}")).hasSize(2);
        assertThatThrownBy(() -> rows("{'items':[{'a" + largest.substring(2) + "]}"))
                .hasMessageContaining("larger than 16 MiB");
    }
}
