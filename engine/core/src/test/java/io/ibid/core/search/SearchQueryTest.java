package io.ibid.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SearchQueryTest {

    private static String print(SearchQuery.Node node) {
        return switch (node) {
            case SearchQuery.And and -> print(and.operands(), " & ");
            case SearchQuery.Or or -> print(or.operands(), " | ");
            case SearchQuery.Not not -> print(List.of(not.wanted(), not.unwanted()), " - ");
            case SearchQuery.Term term ->
                term.spellings().stream()
                        .filter(Spelling::typed)
                        .map(word -> new String(word.low(), StandardCharsets.UTF_8) + (word.prefix() ? "*" : ""))
                        .collect(Collectors.joining("+"));
        };
    }

    private static String print(List<SearchQuery.Node> operands, String operator) {
        return operands.stream().map(SearchQueryTest::print).collect(Collectors.joining(operator, "(", ")"));
    }

    private static void check(String typed, String expected) {
        assertThat(print(SearchQuery.parse(typed).root())).as(typed).isEqualTo(expected);
    }

    @Test
    void operators_bind_by_their_precedence() {
        check("a b NOT c d OR e", "((a & (b - c) & d) | e)");
        check("a AND b AND NOT c NOT d", "(a & ((b - c) - d))");
        check("(a OR b) c NOT (d OR e)", "((a | b) & (c - (d | e)))");
    }

    @Test
    void an_operator_without_operands_or_capitals_is_a_word() {
        check("NOT a", "(not & a)");
        check("a OR", "(a & or)");
        check("a OR OR b", "(a | (or & b))");
        check("a OR NOT b", "(a | (not & b))");
        check("(a NOT) b", "((a & not) & b)");
        check("a or b not c", "(a & or & b & not & c)");
        check("a \"OR\" b OR* c", "(a & or & b & or* & c)");
    }

    @Test
    void quotes_hyphens_and_runs_without_spaces_make_phrases() {
        check("\"a, (b OR c\" d", "(a+b+or+c & d)");
        check("“a b” „c d“ \"e f", "(a+b & c+d & e+f)");
        check("t-shirt coca-cola* l’eau a,b - c", "(t+shirt & coca+cola* & l+eau & a & b & c)");
        check("绿茶　5号、寿司", "(绿+茶 & 5+号 & 寿+司)");
    }

    @Test
    void a_star_may_follow_whatever_was_typed() {
        check("creme bru*", "(creme & bru*)");
        check("bru**", "bru*");
        check("bre\u0301＊", "bre*");
        check("tea *", "tea");
        check("coca-*", "coca*");
        check("\"green te*", "green+te*");
        check("\"green te\"*", "green+te*");
        check("\"green te*\"", "green+te*");
        check("\"green *", "green");
        check("tea \"*", "tea");
        check("tea \"\"*", "tea");
        check("tea OR*", "(tea & or*)");
        check("tea OR *", "(tea & or)");
        check("*", "()");
        check("", "()");
    }

    @Test
    void unbalanced_empty_and_deep_parentheses_are_harmless() {
        check(") a () (b OR (", "(a & (b & or))");
        check("(".repeat(8) + "a OR b) c", "((a | b) & c)");
        check("(".repeat(9) + "a OR b) c", "(a | (b & c))");
        check("(".repeat(10_000) + "a" + ")".repeat(20_000) + " b", "(a & b)");
    }

    @Test
    void terms_beyond_32_and_words_of_a_phrase_beyond_64_are_ignored() {
        assertThat(SearchQuery.parse("a ".repeat(32)).truncated()).isFalse();
        assertThat(SearchQuery.parse("a ".repeat(33)).truncated()).isTrue();
        check("a OR ".repeat(1_000) + "b", "(" + "a | ".repeat(31) + "a)");
        assertThat(SearchQuery.parse("茶".repeat(64)).truncated()).isFalse();
        assertThat(SearchQuery.parse("茶".repeat(65)).truncated()).isTrue();
        check("茶".repeat(65) + "*", "茶+".repeat(63) + "茶");
    }

    @Test
    void parsing_any_text_keeps_its_words() {
        List<String> pieces =
                List.of("x", " x ", " OR ", " NOT ", " AND ", "(", ")", "\"", "*", "-", " ", "茶", "㌔", "½", "\u0301");
        Random random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            StringBuilder typed = new StringBuilder();
            for (int length = random.nextInt(14); length > 0; length--) {
                typed.append(pieces.get(random.nextInt(pieces.size())));
            }
            String parsed = print(SearchQuery.parse(typed.toString()).root());
            assertThat(parsed.chars().filter(c -> c == 'x').count())
                    .as(typed.toString())
                    .isEqualTo(typed.chars().filter(c -> c == 'x').count());
        }
    }
}
