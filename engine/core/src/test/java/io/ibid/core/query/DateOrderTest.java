package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clock of {@link Dql} stands at 2026-03-15T10:30:45.123Z. */
class DateOrderTest {
    /** The text of each date lies on the wrong side of the clock's. The ids are in the order of time. */
    private static final String AROUND_THE_CLOCK = """
            [{"_id": 1, "at": "2026-03-16T00:00:00+14:00"}, {"_id": 2, "at": 1773570645000},
             {"_id": 3, "at": "2026-03-15T10:30:45.123Z"},
             {"_id": 4, "at": 1773570646000}, {"_id": 5, "at": "2026-03-14T23:00:00-12:00"}, {"_id": 6, "at": "soon"}]
            """;

    private static final String TOKYO_FIRST = """
            [{"_id": 1, "at": "2026-08-22T01:00:00+09:00"}, {"_id": 2, "at": "2026-08-22T00:00:00Z"}]
            """;

    private static Dql indexed(String documents) {
        Dql dql = new Dql().with("t", documents);
        dql.run("CREATE INDEX by_at ON t (at)");
        return dql;
    }

    private static String ids(Dql dql, String from, String condition) {
        return dql.run("SELECT _id FROM " + from + " WHERE " + condition + " ORDER BY _id")
                .replaceAll("\\D", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            at > clock()                                        | 45
            at < clock()                                        | 12
            clock() <= at                                       | 345
            at = clock()                                        | 3
            at != clock()                                       | 1245
            NOT at > clock()                                    | 123
            at > clock('')                                      | 456
            at <= clock('', 'Asia/Tokyo')                       | 123
            at > clock() - 1000                                 | 2345
            at < date_sub(clock(''), 'minute', 1)               | 1
            at BETWEEN clock() - 1000 AND clock() + 1000        | 234
            at NOT BETWEEN clock() - 1000 AND clock() + 1000    | 15
            at BETWEEN '2026-03-15T10:30:00Z' AND clock()       | 23
            at > clock() / 1000                                 | 24
            at >= clock('YYYY-MM-DD') AND is_string(at)         | 136
            """)
    void the_clock_compares_by_time(String condition, String expected) {
        Dql dql =
                indexed(condition.contains("YYYY") ? AROUND_THE_CLOCK.replaceAll("\\d{13}", "null") : AROUND_THE_CLOCK);
        assertThat(ids(dql, "t USE INDEX ''", condition)).isEqualTo(expected);
        assertThat(ids(dql, "t USE INDEX 'by_at'", condition)).isEqualTo(expected);
    }

    @Test
    void a_date_without_a_zone_does_not_compare_with_the_clock() {
        Dql dql = indexed("[{\"_id\": 1, \"at\": \"2027-01-01\"}]");
        assertThat(dql.error("SELECT * FROM t WHERE at > clock()")).contains("'2027-01-01' has no time zone");
        assertThat(ids(dql, "t", "date_cast(at, 'YYYY-MM-DD') > clock()")).isEqualTo("1");
    }

    @Test
    void a_string_is_not_subtracted_from_the_clock() {
        assertThat(indexed(TOKYO_FIRST).error("SELECT * FROM t WHERE clock() - at < 1000"))
                .contains("date_cast");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT _id FROM %s ORDER BY at",
                "SELECT at FROM %s ORDER BY at DESC LIMIT 2",
                "SELECT MIN(at) FROM %s",
                "SELECT array_agg(_id ORDER BY at) FROM %s",
                "SELECT _id FROM %s ORDER BY at LIMIT 1",
                "SELECT _id FROM %s ORDER BY at DESC, n LIMIT 1",
                "DELETE FROM %s ORDER BY at LIMIT 1"
            })
    void an_order_of_text_against_time_fails(String statement) {
        Dql dql = indexed(TOKYO_FIRST);
        assertThat(dql.error(statement.formatted("t USE INDEX ''"))).contains("different offsets", "date_cast");
        assertThat(dql.error(statement.formatted("t USE INDEX 'by_at'"))).contains("different offsets");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            at > '2026-08-21T20:00:00Z'                                        | 2
            at < '2026-08-21T20:00:00Z'                                        | 1
            '2026-08-21T16:00:00Z' >= at                                       | 1
            at > '2026-08-22T08:00:00+09:00'                                   | 2
            at >= '2026-08-22T00:30:00Z'                                       | ""
            NOT at < '2026-08-21T20:00:00Z' AND _id > 0                        | 2
            at BETWEEN '2026-08-21T15:00:00Z' AND '2026-08-21T17:00:00Z'       | 1
            at NOT BETWEEN '2026-08-21T15:00:00Z' AND '2026-08-21T17:00:00Z'   | 2
            _id > 0 AND at < date_add('2026-08-21T10:00:00Z', 'hour', 10)      | 1
            at < due                                                           | 1
            ifmissing(shipped, at) < due                                       | 1
            ANY d IN [due] SATISFIES at < d END                                | 1
            """)
    void scans_indexes_and_subscriptions_compare_by_time(String condition, String expected) {
        String documents = TOKYO_FIRST.replace("}", ", \"due\": \"2026-08-21T20:00:00Z\"}");
        Dql dql = indexed(documents);
        assertThat(ids(dql, "t USE INDEX ''", condition)).isEqualTo(expected);
        assertThat(ids(dql, "t USE INDEX 'by_at'", condition)).isEqualTo(expected);

        SubscriptionQuery own = subscription("SELECT * FROM t WHERE " + condition);
        SubscriptionQuery sent = SubscriptionQuery.ofCanonical(own.canonicalText(), own.arguments());
        assertThat(sent).isEqualTo(own).isEqualTo(subscription(own.canonicalText()));
        assertThat(selected(own, documents))
                .isEqualTo(selected(sent, documents))
                .isEqualTo(expected);
    }

    @Test
    void the_subscription_of_an_older_peer_keeps_the_order_of_text() {
        SubscriptionQuery sent =
                SubscriptionQuery.ofCanonical("SELECT * FROM t WHERE at > '2026-08-22T00:30:00Z'", Value.Struct.EMPTY);
        assertThat(selected(sent, TOKYO_FIRST)).isEqualTo("1");
        assertThat(sent.selectIds(new MapStore(), 10, 10)).isNull();
    }

    private static SubscriptionQuery subscription(String text) {
        return SubscriptionQuery.prepare(text, StatementOptions.FLEXIBLE, Value.Struct.EMPTY);
    }

    private static String selected(SubscriptionQuery query, String documents) {
        return ((Value.Array) Json.parse(documents))
                .elements().stream()
                        .map(Value.Struct.class::cast)
                        .filter(document -> query.matches(StructRow.of(document, query.typing())))
                        .map(document -> Json.write(document.get("_id")))
                        .collect(Collectors.joining());
    }

    @Test
    void date_cast_gives_the_order_of_time() {
        assertThat(indexed(TOKYO_FIRST).run("SELECT _id FROM t ORDER BY date_cast(at)"))
                .isEqualTo("{\"_id\":1}\n{\"_id\":2}");
    }

    @Test
    void different_offsets_pass_where_text_and_time_agree() {
        Dql dql = indexed("""
                [{"_id": 1, "at": "2026-03-28T12:00:00+01:00"}, {"_id": 2, "at": "2026-03-29T12:00:00+02:00"}]
                """);
        assertThat(dql.run("SELECT _id FROM t WHERE at > '2026-03-01T00:00:00Z' ORDER BY at DESC"))
                .isEqualTo("{\"_id\":2}\n{\"_id\":1}");
    }
}
