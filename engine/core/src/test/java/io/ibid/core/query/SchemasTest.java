package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.SchemaParser;
import io.ibid.core.query.syntax.SchemaPrinter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemasTest {
    private static final String EVERYTHING = """
            -- A comment; with a semicolon
            collection `my work` (
              _id (co STRING REQUIRED, n integer CHECK (n > 0)), /* another */
              from NUMBER CHECK (`from` >= 0) REQUIRED, check (a BOOLEAN), unique BINARY, required STRING, `a``b` REGISTER,
              r REGISTER (o MAP, p MAP OF ARRAY, q (x STRING)), s REGISTER OF (x STRING),
              tags ARRAY OF ARRAY (x STRING) CHECK (EVERY t IN tags SATISFIES array_length(t) > 0 END),
              m MAP OF MAP (k COUNTER, p PN_COUNTER), l LIST (photo ATTACHMENT), w LIST OF REGISTER (x STRING));
            COLLECTION b (b STRING CHECK (b != ''));
            """;

    @Test
    void a_printed_schema_reads_as_the_same() {
        Map<String, FieldShape> parsed = Schemas.parse(EVERYTHING).collections();

        assertThat(parsed).containsOnlyKeys("my work", "b");
        assertThat(Schemas.parse(SchemaPrinter.print(parsed)).collections()).isEqualTo(parsed);
    }

    @Test
    void a_truncated_schema_is_shorter_or_fails_with_a_position() {
        for (int length = 0; length < EVERYTHING.lastIndexOf(')'); length++) {
            try {
                assertThat(Schemas.parse(EVERYTHING.substring(0, length)).collections())
                        .doesNotContainKey("b");
            } catch (QueryException rejected) {
                assertThat(rejected.place()).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a NUMBER, b NUMBER CHECK (a <= b)           | depends on a: a CHECK may name only its own register
            a NUMBER, b NUMBER, CHECK (a <= b)          | only its own register
            a COUNTER CHECK (a >= 0)                    | only its own register
            a MAP CHECK (a.x < a.y)                     | only its own register
            a NUMBER CHECK (a < :most)                  | depends on :most
            a NUMBER CHECK (a < clock())                | depends on clock()
            a NUMBER CHECK (siblings(a) != [])          | depends on siblings()
            a NUMBER CHECK (a IN (SELECT _id FROM d))   | only its own register
            a NUMBER CHECK (SUM(a) > 0)                 | not allowed in CHECK
            a NUMBER CHECK (abz(a) > 0)                 | unknown function abz
            a REGISTER (low NUMBER) CHECK (a.lo > 0)    | did you mean low?
            a STRING UNIQUE                             | two peers can write the same value
            a STRING, UNIQUE (a)                        | two peers can write the same value
            a STRING REFERENCES d                       | a foreign key cannot hold
            a STRING, FOREIGN KEY (a) REFERENCES d      | a foreign key cannot hold
            a STRING NOT NULL                           | write REQUIRED
            _id STRING PRIMARY KEY                      | _id is always the unique key
            a INTEGER DEFAULT 0                         | a field has no DEFAULT
            a STRING[]                                  | ARRAY OF STRING
            a ARRAY<STRING>                             | ARRAY OF STRING
            a LIST (STRING)                             | LIST OF STRING
            a DATETIME                                  | did you mean STRING?
            a ARRAY OF COUNTER                          | written as a whole
            _id COUNTER                                 | written as a whole
            a LIST (_id INTEGER)                        | must be a STRING
            a (b STRING, b STRING)                      | a.b is defined twice
            a STRING); COLLECTION c (a STRING           | the collection c is defined twice
            a STRING); COLLECTION __presence (a STRING  | system collections
            """)
    void a_rejected_definition_has_a_reason_and_a_position(String fields, String reason) {
        assertThatThrownBy(() -> Schemas.parse("COLLECTION c (\n" + fields + ")"))
                .isInstanceOf(QueryException.class)
                .hasMessageContainingAll(reason, "(line 2, column ");
    }

    @Test
    void the_length_is_limited_in_bytes() {
        String longest = "--" + "é".repeat(SchemaParser.BYTES_MAX / 2 - 1);

        assertThat(Schemas.parse(longest).collections()).isEmpty();
        assertThatThrownBy(() -> Schemas.parse(longest + " ")).hasMessageContaining("256 KiB");
    }

    @Test
    void the_nesting_is_limited() {
        assertThat(Schemas.parse("COLLECTION c (a " + "ARRAY OF ".repeat(63) + "STRING)")
                        .collections())
                .hasSize(1);
        assertThatThrownBy(() -> Schemas.parse("COLLECTION c (a " + "ARRAY OF ".repeat(64) + "STRING)"))
                .hasMessageContaining("deeper than 64");
    }

    @Test
    void a_subscription_sees_stored_values() {
        StatementOptions options = StatementOptions.FLEXIBLE.withSchema(Schemas.parse("COLLECTION c (a COUNTER)"));
        String listed = "SELECT * FROM COLLECTION c (items LIST) WHERE ";

        assertThat(SubscriptionQuery.prepare(listed + "other = 1", options, Value.Struct.EMPTY)
                        .typing())
                .isEqualTo(new Typing(new TreeMap<>(Map.of(Path.of("items"), FieldType.MAP)), false));
        assertThatThrownBy(() -> SubscriptionQuery.prepare(listed + "items[0] = 1", options, Value.Struct.EMPTY))
                .hasMessageContaining("sees stored values");
    }
}
