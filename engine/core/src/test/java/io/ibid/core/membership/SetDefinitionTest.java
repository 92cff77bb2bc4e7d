package io.ibid.core.membership;

import static io.ibid.core.membership.WatchedStore.source;
import static io.ibid.core.membership.WatchedStore.template;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mistake in a set is found before any login, and its error names the set. */
final class SetDefinitionTest {
    private static final String MINE = "SELECT job FROM members WHERE who = :user";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "_id NOT IN {{a}}",
                "NOT (true AND _id IN {{a}})",
                "_id = {{a}}",
                "(_id IN {{a}}) = false",
                "_id IN {{a}} XOR true",
                "_id IN {{a}} OR _id.x NOT IN {{a}}",
                "EVERY s IN {{a}} SATISFIES s != _id END",
                "ANY i:s IN {{a}} SATISFIES i = 0 AND s = _id END",
                "array_contains({{a}}, _id)",
                "_id IN ({{a}})"
            })
    void a_set_stands_only_after_a_positive_in(String condition) {
        assertThatThrownBy(() -> template(condition, MINE)).hasMessageContaining("{{a}} may stand only after an IN");
        assertThatThrownBy(() -> template("true", MINE, "SELECT x FROM y WHERE " + condition.replace("{{a}}", ":a")))
                .hasMessageContaining("the set \"b\": :a may stand only after an IN");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT * FROM m | one column
            SELECT x, y FROM m | one column
            DELETE FROM m WHERE true | one column
            SELECT m.x FROM m JOIN n ON m.x = n._id | one collection
            SELECT x FROM m LIMIT 1 | LIMIT
            SELECT x FROM m GROUP BY x | GROUP BY
            SELECT COUNT(*) FROM m | a set
            SELECT x FROM m USE IDS 'a' | USE
            SELECT name FROM system:collections | system collection
            SELECT x FROM m WHERE until > clock(1, 2, 3) | clock
            SELECT siblings(x) FROM m | siblings()
            SELECT x FROM m WHERE subscribed(m) | subscribed()
            SELECT x FROM m WHERE may_write('m', _id) | may_write()
            SELECT x FROM m WHERE who = :usr | :user, :now and the sets before it
            SELECT x FROM m WHERE who IN :b | :user, :now and the sets before it
            SELECT x FROM m WHERE who IN {{a}} | as :a
            SELECT x IN :a FROM m | only after an IN
            SELECT x FROM m ORDER BY x IN :a | only after an IN
            """)
    void a_query_of_another_form_is_rejected(String query, String cause) {
        assertThatThrownBy(() -> template("true", MINE, query)).hasMessageContainingAll("the set \"b\"", cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {} | must be an array
            [{"name":"a"}] | sets[0] must have
            [{"name":"a","query":"","flatten":1}] | the boolean flatten
            [{"name":"user","query":""}] | its name must
            [{"name":"a b","query":""}] | its name must
            [{"name":"a","query":""},{"name":"a","query":""}] | the same name
            """)
    void a_malformed_list_is_rejected(String sets, String cause) {
        assertThatThrownBy(() -> PermissionsTemplate.parse(source("true").with("sets", Json.parse(sets))))
                .hasMessageContaining(cause);
    }

    @Test
    void a_set_may_call_the_clock_but_a_rule_may_not() {
        assertThat(template("true", MINE + " AND until > clock()")).isNotNull();
        assertThatThrownBy(() -> template("_id IN {{a}} AND _id < clock()", MINE))
                .hasMessageContaining("clock()");
    }

    @Test
    void without_claims_every_placeholder_names_a_set() {
        assertThatThrownBy(() -> template("_id IN {{mien}}", MINE)).hasMessageContainingAll("set", "mien");
    }

    @Test
    void a_missing_claim_never_widens_a_set() {
        PermissionsTemplate template = PermissionsTemplate.parse(source("true", MINE + " AND job NOT IN {{barred}}"));
        assertThatThrownBy(() -> template.withClaims(Value.Struct.EMPTY)).hasMessageContaining("no claim \"barred\"");
    }
}
