package io.ibid.core.query.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.testkit.ProcessorTime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Properties of the parser over generated and hostile text. */
public class ParserTest {
    private static final int ROUNDS = Boolean.getBoolean("ibid.long") ? 1_000_000 : 7_000;

    @Test
    @Tag("slow")
    void what_the_printer_writes_parses_to_the_same_tree() {
        for (int seed = 0; seed < ROUNDS; seed++) {
            assertPrintsAsParsed(new StatementGenerator(seed).statement());
        }
    }

    @Test
    void an_operation_may_be_the_first_id() {
        for (String ids : List.of("-3 AND false", "1 * 2 + (3 - 4), (5 + 6)", "')' || 'a'", "NOT a IS NULL")) {
            assertPrintsAsParsed("SELECT * FROM c USE IDS " + ids);
        }
    }

    @Test
    void a_no_break_space_separates_tokens() {
        assertThat(Parser.parseWithoutPlaces("SELECT\u00A0*\u202FFROM\u3000c\u00A0"))
                .isEqualTo(Parser.parseWithoutPlaces("SELECT * FROM c"));
    }

    public static void assertPrintsAsParsed(String text) {
        Command tree = Parser.parseWithoutPlaces(text);
        String printed = CommandPrinter.print(tree);
        assertThat(Parser.parseWithoutPlaces(printed))
                .as("%s\nprinted as %s", text, printed)
                .isEqualTo(tree);
    }

    @Test
    @Tag("slow")
    void deep_nesting_is_refused_before_the_stack_overflows() {
        int deep = 100_000;
        for (String hostile : List.of(
                "SELECT " + "(".repeat(deep),
                "SELECT " + "(".repeat(deep) + "1" + ")".repeat(deep),
                "SELECT " + "[".repeat(deep),
                "SELECT " + "{'a':".repeat(deep),
                "SELECT " + "- ".repeat(deep) + "1",
                "SELECT " + "NOT ".repeat(deep) + "a",
                "SELECT " + "lower(".repeat(deep),
                "SELECT " + "CASE WHEN ".repeat(deep),
                "SELECT " + "CAST(".repeat(deep),
                "SELECT " + "a IN (".repeat(deep),
                "SELECT " + "ANY v IN ".repeat(deep),
                "SELECT " + "ARRAY ".repeat(deep),
                "SELECT a" + " + a".repeat(deep),
                "SELECT a" + " IS NULL".repeat(deep),
                "SELECT a" + " = a".repeat(deep),
                "SELECT a" + "[0]".repeat(deep),
                "SELECT a" + ".b".repeat(deep),
                "SELECT (a)" + ".b".repeat(deep),
                "SELECT a" + " BETWEEN a AND a".repeat(deep / 10),
                "SELECT a LIKE " + "a ESCAPE a LIKE ".repeat(deep / 10),
                "UPDATE c SET a" + " -> (a".repeat(deep),
                "SELECT * FROM COLLECTION c " + "(a MAP".repeat(deep))) {
            ProcessorTime.atMost(Duration.ofSeconds(10), () -> {
                assertThatThrownBy(() -> Parser.parse(hostile))
                        .as(hostile.substring(0, 40))
                        .isInstanceOf(IbidException.class);
                assertThatThrownBy(() -> Parser.parse(hostile)).hasMessageContaining("nested deeper than 256 levels");
            });
        }
    }

    @Test
    @Tag("slow")
    void long_chains_of_operators_are_parsed() {
        Parser.parse("SELECT a" + " AND a".repeat(100_000));
        Parser.parse("SELECT a" + " OR a".repeat(100_000));
        Parser.parse("SELECT a IN (1" + ", 1".repeat(200_000) + ")");
        Parser.parse("SELECT " + "(".repeat(250) + "1" + ")".repeat(250));
        Parser.parse("SELECT a" + " + a".repeat(250));
    }

    @Test
    void chains_inside_brackets_cannot_build_higher_trees() {
        String chain = " + 1".repeat(200);
        String text = "SELECT " + "(".repeat(200) + "1" + (chain + ")").repeat(200);
        assertThatThrownBy(() -> Parser.parse(text)).hasMessageContaining("nested deeper than 256 levels");
    }

    @Test
    void texts_and_names_have_limits() {
        assertThatThrownBy(() -> Parser.parse("SELECT '" + "x".repeat(QueryThreshold.STATEMENT_BYTES.intValue()) + "'"))
                .hasMessageStartingWith("the statement is longer than 1048576 bytes (line 1, column 1)");
        assertThatThrownBy(() ->
                        Parser.parse("SELECT '" + "€".repeat(QueryThreshold.STATEMENT_BYTES.intValue() / 3) + "'"))
                .hasMessageStartingWith("the statement is longer than 1048576 bytes");
        Parser.parse("SELECT '" + "x".repeat(QueryThreshold.STATEMENT_BYTES.intValue() - 9) + "'");
        Parser.parse("SELECT " + "x".repeat(1024));
        Parser.parse("SELECT `" + "é".repeat(512) + "`");
        assertThatThrownBy(() -> Parser.parse("SELECT " + "x".repeat(1025)))
                .hasMessageStartingWith("the name is longer than 1024 bytes (line 1, column 8)");
        assertThatThrownBy(() -> Parser.parse("SELECT `" + "é".repeat(513) + "`"))
                .hasMessageStartingWith("the name is longer than 1024 bytes");
    }

    @Test
    void every_keyword_is_found_in_any_case() {
        for (TokenKind kind : TokenKind.values()) {
            if (kind.isKeyword()) {
                String word = kind.text();
                String mixed = word.substring(0, 1).toLowerCase(Locale.ROOT) + word.substring(1);
                assertThat(Lexer.scan(word).kind(0)).isEqualTo(kind);
                assertThat(Lexer.scan(mixed).kind(0)).isEqualTo(kind);
                assertThat(Lexer.scan(word + "x").kind(0)).isEqualTo(TokenKind.WORD);
            }
        }
    }
}
