package io.ibid.core.search;

import io.ibid.core.search.SearchQuery.Node;
import io.ibid.core.search.SearchQuery.Term;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tests and ranks documents for one query, in one pass over their words. Confined to one thread.
 *
 * <p>A document is given as its fields. A field has words if it is a string or an array with strings.
 */
public final class SearchMatcher {
    private static final int WORDS_PER_CHECK = 64;

    private final Node root;
    private final Term[] terms;
    private final Runnable check;
    private final Tokenizer tokenizer = new Tokenizer();
    /** One mask for each term. Bit n is set if the last n words read from the string are the term's first n words. */
    private final long[] partialMatches;

    /** A mask with one bit set for each term that occurs in the document. */
    private int found;
    /** How often the ranked terms occur in the current field. */
    private int occurrences;
    /** How many words the current field has. */
    private int words;

    /** @param check is called for each string and after every few words, and throws to stop the work */
    public SearchMatcher(SearchQuery query, Runnable check) {
        this.check = check;
        root = query.root();
        terms = query.terms().toArray(new Term[0]);
        partialMatches = new long[terms.length];
    }

    /**
     * Returns the elements of an array, or a list of just the value if it is no array. For the first argument of MATCH,
     * the result is the fields. For a field, the result is its values, of which only the strings have words.
     */
    public static List<Value> elements(Value value) {
        return value instanceof Value.Array array ? array.elements() : List.of(value);
    }

    /** Returns the weights of RANK, or null unless the value is an array of finite numbers. */
    public static double @Nullable [] weights(Value given) {
        if (!(given instanceof Value.Array array)) {
            return null;
        }
        double[] weights = new double[array.elements().size()];
        for (int i = 0; i < weights.length; i++) {
            Value weight = array.elements().get(i);
            if (weight instanceof Value.Int(long number)) {
                weights[i] = (double) number;
            } else if (weight instanceof Value.Float(double number) && Double.isFinite(number)) {
                weights[i] = number;
            } else {
                return null;
            }
        }
        return weights;
    }

    /**
     * Returns one field's share of a rank. A rank is 0.0 plus these shares, added in the order of the fields. Each
     * operation is exactly rounded under IEEE 754, so all runtimes compute the same bits.
     *
     * @param occurrences the sum over the {@linkplain Term#ranked ranked} terms of how often each occurs in the field
     * @param words how many words the field has, in all its strings and with repetitions
     */
    public static double fieldRank(double weight, int occurrences, int words) {
        return occurrences == 0 ? 0 : weight * occurrences / Math.sqrt(words);
    }

    public boolean matches(List<Value> fields) {
        found = 0;
        for (int i = 0; i < fields.size(); i++) {
            readField(fields.get(i));
        }
        return found != 0 && holds(root);
    }

    /** Returns the rank, whether or not the document matches. A field beyond the weights has the weight 1. */
    public double rank(List<Value> fields, double[] weights) {
        double rank = 0;
        for (int i = 0; i < fields.size(); i++) {
            readField(fields.get(i));
            rank += fieldRank(i < weights.length ? weights[i] : 1, occurrences, words);
        }
        return rank;
    }

    private void readField(Value field) {
        occurrences = 0;
        words = 0;
        if (field instanceof Value.Array array) {
            for (Value element : array.elements()) {
                readString(element);
            }
        } else {
            readString(field);
        }
    }

    private void readString(Value value) {
        check.run();
        if (terms.length == 0 || !(value instanceof Value.Text text)) {
            return;
        }
        Arrays.fill(partialMatches, 0);
        for (tokenizer.reset(text.value()); tokenizer.next(); ) {
            if (++words % WORDS_PER_CHECK == 0) {
                check.run();
            }
            for (Term term : terms) {
                advance(term);
            }
        }
    }

    /** Extends the term's partial matches by the current word, which may also begin a new match. */
    private void advance(Term term) {
        int lastWord = term.words().size() - 1;
        long extended = 0;
        for (long rest = partialMatches[term.index()] | 1; rest != 0; rest &= rest - 1) {
            int matched = Long.numberOfTrailingZeros(rest);
            if (!isCurrentWord(term.words().get(matched), term.prefix() && matched == lastWord)) {
                continue;
            }
            if (matched < lastWord) {
                extended |= 2L << matched;
            } else {
                found |= 1 << term.index();
                occurrences += term.ranked() ? 1 : 0;
            }
        }
        partialMatches[term.index()] = extended;
    }

    private boolean isCurrentWord(byte[] word, boolean prefix) {
        if (prefix ? tokenizer.length() < word.length : tokenizer.length() != word.length) {
            return false;
        }
        byte[] current = tokenizer.bytes();
        for (int i = 0; i < word.length; i++) {
            if (current[i] != word[i]) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Node node) {
        if (node instanceof Term term) {
            return (found & (1 << term.index())) != 0;
        }
        if (node instanceof SearchQuery.Not not) {
            return holds(not.wanted()) && !holds(not.unwanted());
        }
        return node instanceof SearchQuery.And and
                ? !anyIs(false, and.operands())
                : anyIs(true, ((SearchQuery.Or) node).operands());
    }

    private boolean anyIs(boolean truth, List<Node> operands) {
        for (Node operand : operands) {
            if (holds(operand) == truth) {
                return true;
            }
        }
        return false;
    }
}
