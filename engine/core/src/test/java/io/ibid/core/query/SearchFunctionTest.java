package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

class SearchFunctionTest {
    private final Dql dql = new Dql().with("products", """
            [{"_id":"a","name":"Crème brûlée","description":"with green tea","tags":["sweet dish","cold"]},
             {"_id":"b","name":"Green tea","description":"Tea from Japan","match":1,"rank":2},
             {"_id":"c","description":"Coffee"}]""");

    private void check(String expression, String expected) {
        assertThat(dql.value(expression)).as(expression).isEqualTo(expected);
    }

    @Test
    void words_prefixes_phrases_and_operators_match() {
        String call = "MATCH('Crème brûlée, with green tea', '";
        for (String typed : List.of("creme TEA", "bru*", "\"green tea\"", "coffee OR tea", "tea NOT \"tea green\"")) {
            check(call + typed + "')", "true");
        }
        for (String typed : List.of("bru", "\"tea green\"", "tea NOT green", "teas", "", "*", "NOT coffee")) {
            check(call + typed + "')", "false");
        }
        check("match('東京都の寿司', '京都 寿司')", "true");
        check("match('東京都の寿司', '都京')", "false");
        check("match('a a a b', '\"a a b\"')", "true");
        check("match('" + "茶".repeat(64) + "', '" + "茶".repeat(64) + "')", "true");
        check("match('" + "茶".repeat(63) + "', '" + "茶".repeat(64) + "')", "false");
        check("match('b', '" + "a OR ".repeat(31) + "b')", "true");
    }

    @Test
    void terms_may_be_in_different_strings_but_a_phrase_may_not() {
        check("match(['green', 'tea'], 'green tea')", "true");
        check("match(['green', 'tea'], '\"green tea\"')", "false");
        check("match([1, ['green', 'tea']], 'green tea')", "true");
        check("match([['green', 'tea']], '\"green tea\"')", "false");
    }

    @Test
    void other_values_have_no_words() {
        for (String value : List.of("NULL", "MISSING", "1", "{'1': 1}", "[1]")) {
            check("match(" + value + ", '1')", "false");
            check("rank(" + value + ", '1')", "0.0");
        }
    }

    @Test
    void queries_and_weights_follow_the_rules_of_other_arguments() {
        check("match('a', NULL)", "null");
        check("match('a', MISSING)", "MISSING");
        check("rank('a', 'a', NULL)", "null");
        for (String call : List.of("match('1', 1)", "rank('1', 1)", "rank('a', 'a', 2)", "rank('a', 'a', [1, '2'])")) {
            check(call, "MISSING");
            assertThat(dql.warnings("SELECT " + call, "{}").toString()).contains("wrong type");
        }
    }

    @Test
    void rank_sums_weighted_occurrences_over_the_root_of_each_fields_length() {
        check("rank('tea tea teapot milk', 'tea')", "1.0");
        check("rank('tea tea teapot milk', 'tea* milk')", "2.0");
        check("rank('T-Shirt für Müller', 't* m*')", "1.0");
        check("rank('T-Shirt für Müller', 'tshirt mueller')", "1.0");
        check("rank('a a a b', '\"a a\"')", "1.0");
        check("rank('tea with some milk', 'tea NOT milk')", "0.5");
        check("rank([MISSING, 'tea', 'tea'], 'tea', [100, 2.5])", "3.5");
        check("rank([['tea', 'a b c']], 'tea', [3, 100])", "1.5");
        check("rank(['green tea', 'tea from Japan'], 'tea', [2, 1])", "1.9915638315627207");
    }

    @Test
    void a_search_box_finds_and_orders_documents() {
        String search = "SELECT _id FROM products WHERE MATCH([name, description, tags], :typed || '*')"
                + " ORDER BY RANK([name, description, tags], :typed || '*', [2, 1]) DESC, _id";
        assertThat(dql.run(search, "{\"typed\":\"creme bru\"}")).isEqualTo("{\"_id\":\"a\"}");
        assertThat(dql.run(search, "{\"typed\":\"cold te\"}")).isEqualTo("{\"_id\":\"a\"}");
        assertThat(dql.run(search, "{\"typed\":\"te\"}")).isEqualTo("{\"_id\":\"b\"}\n{\"_id\":\"a\"}");
        assertThat(dql.run(search, "{\"typed\":\"\"}")).isEmpty();
    }

    @Test
    void joins_and_mutations_search_too() {
        assertThat(dql.run("SELECT q._id FROM products p JOIN products q ON q._id = 'a'"
                        + " AND MATCH(q.description, p.name)"))
                .isEqualTo("{\"_id\":\"a\"}");
        assertThat(dql.run("UPDATE products SET hot = true WHERE MATCH(description, 'coffee')"))
                .isEqualTo("\"c\"");
        assertThat(dql.run("DELETE FROM products WHERE MATCH(tags, 'sweet')")).isEqualTo("\"a\"");
        assertThat(dql.run("EVICT FROM products WHERE NOT MATCH(name, 'tea')")).isEqualTo("\"c\"");
    }

    @Test
    void the_names_are_not_reserved() {
        assertThat(dql.run("SELECT match, rank FROM products WHERE match = 1 ORDER BY rank"))
                .isEqualTo("{\"match\":1,\"rank\":2}");
    }

    @Test
    void a_query_with_too_many_terms_gives_one_warning() {
        String search = "SELECT RANK(name, :q) AS r FROM products WHERE MATCH(name, :q)";
        assertThat(dql.warnings(search, "{\"q\":\"" + "tea ".repeat(32) + "\"}"))
                .isEmpty();
        assertThat(dql.warnings(search, "{\"q\":\"" + "tea ".repeat(33) + "\"}"))
                .containsExactly(
                        "MATCH and RANK ignored a search query's terms beyond 32, or a phrase's words beyond 64");
    }

    @Test
    void the_ninth_level_of_parentheses_gives_a_warning() {
        String search = "SELECT _id FROM products WHERE MATCH(name, '" + "(".repeat(7);
        assertThat(dql.warnings(search + "a (b OR c)')", "{}")).isEmpty();
        assertThat(dql.warnings(search + "(a (b OR c)')", "{}"))
                .containsExactly("MATCH and RANK ignored a search query's parentheses beyond a depth of 8");
    }

    @Test
    void an_execution_keeps_64_parsed_queries() {
        Scope scope = new Scope(new Scope.Layout(0, 0, 0), new Value[0], Limits.of(0, 0));
        Object first = scope.searchMatcher("tea");
        for (int i = 1; i < 64; i++) {
            scope.searchMatcher("tea " + i);
        }
        assertThat(scope.searchMatcher("tea") == first).isTrue();
        scope.searchMatcher("coffee");
        assertThat(scope.searchMatcher("tea") == first).isFalse();
    }

    @Test
    void a_long_text_counts_against_the_limits() {
        FilterLimits limits = new FilterLimits(10 - QueryThreshold.FILTER_STEPS.intValue());
        Scope scope = new Scope(new Scope.Layout(0, 0, 0), new Value[0], limits);
        assertThat(scope.searchMatcher("a").matches(List.of(Value.of("a")))).isTrue();
        assertThatThrownBy(() -> scope.searchMatcher("a").matches(List.of(Value.of("b ".repeat(1_000)))))
                .hasMessageContaining("exceeds the limit");
    }

    @Test
    void subscriptions_reject_both_functions_also_from_a_peer() {
        for (String condition : List.of("MATCH(name, 'tea')", "rank('tea', 'tea') > 0")) {
            String text = "SELECT * FROM products WHERE " + condition;
            assertThatThrownBy(() -> SubscriptionQuery.prepare(text, StatementOptions.FLEXIBLE, Value.Struct.EMPTY))
                    .hasMessageContaining("in a subscription, permission or feed");
            assertThatThrownBy(() -> SubscriptionQuery.ofCanonical(text, Value.Struct.EMPTY))
                    .hasMessageContaining("in a subscription, permission or feed");
        }
    }
}
