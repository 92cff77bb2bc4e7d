package io.ibid.core.search;

import io.ibid.core.search.SearchQuery.Node;
import io.ibid.core.search.SearchQuery.Term;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a search query by recursive descent. An operator that lacks an operand is a word.
 *
 * <pre>
 * any     = all {"OR" all}
 * all     = except {["AND"] except}
 * except  = operand {["AND"] "NOT" operand}
 * operand = term | "(" any [")"]
 * </pre>
 */
final class SearchParser {
    private final String text;
    private final boolean tooDeep;
    private final List<SearchLexer.Token> tokens;
    private final List<Term> terms = new ArrayList<>();
    private int next;
    private boolean truncated;

    SearchParser(String text) {
        this.text = text;
        SearchLexer lexer = new SearchLexer(text);
        tokens = lexer.tokens();
        tooDeep = lexer.isTooDeep();
    }

    SearchQuery query() {
        Node root = tokens.isEmpty() ? null : any(true);
        return new SearchQuery(root == null ? new SearchQuery.Or(List.of()) : root, terms, truncated, tooDeep);
    }

    /** Parses the rule {@code any}. Each rule returns null if all its terms are beyond the limit. */
    private @Nullable Node any(boolean ranked) {
        List<Node> operands = new ArrayList<>();
        do {
            add(operands, all(ranked));
        } while (accept("OR"));
        return operands.size() > 1 ? new SearchQuery.Or(operands) : only(operands);
    }

    private @Nullable Node all(boolean ranked) {
        List<Node> operands = new ArrayList<>();
        do {
            add(operands, except(ranked));
        } while (accept("AND") || (isOperand(next) && !isOperator(next, "OR")));
        return operands.size() > 1 ? new SearchQuery.And(operands) : only(operands);
    }

    private @Nullable Node except(boolean ranked) {
        Node wanted = operand(ranked);
        while (true) {
            if (isOperator(next, "AND") && isOperator(next + 1, "NOT")) {
                next++;
            }
            if (!accept("NOT")) {
                return wanted;
            }
            Node unwanted = operand(false);
            if (wanted != null && unwanted != null) {
                wanted = new SearchQuery.Not(wanted, unwanted);
            }
        }
    }

    private @Nullable Node operand(boolean ranked) {
        SearchLexer.Token token = tokens.get(next++);
        if (token.symbol.equals("(")) {
            Node group = any(ranked);
            next++;
            return group;
        }
        if (terms.size() == SearchQuery.TERMS_MAX) {
            truncated = true;
            return null;
        }
        truncated |= token.truncated;
        List<Spelling> spellings = Spelling.of(
                Tokenizer.excerpt(text, token.start, token.end), token.words, token.prefix && !token.truncated);
        Term term = new Term(terms.size(), token.words, spellings, ranked);
        terms.add(term);
        return term;
    }

    private boolean accept(String operator) {
        boolean found = isOperator(next, operator);
        if (found) {
            next++;
        }
        return found;
    }

    private boolean isOperator(int index, String operator) {
        return isOperand(index + 1) && tokens.get(index).symbol.equals(operator);
    }

    private boolean isOperand(int index) {
        return index < tokens.size() && !tokens.get(index).symbol.equals(")");
    }

    private static void add(List<Node> operands, @Nullable Node operand) {
        if (operand != null) {
            operands.add(operand);
        }
    }

    private static @Nullable Node only(List<Node> operands) {
        return operands.isEmpty() ? null : operands.get(0);
    }
}
