package io.ibid.core.search;

import io.ibid.core.search.SearchQuery.Node;
import io.ibid.core.search.SearchQuery.Term;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tests and ranks documents for one query, in one pass over their words. Confined to one thread.
 *
 * <p>A document is given as its fields. A field has the words of all strings in it.
 */
public final class SearchMatcher {
    private static final int WORDS_PER_CHECK = 64;

    private final Node root;
    private final Term[] terms;
    private final Runnable check;
    private final TermMatcher[] matchers;
    private final WordForms forms = new WordForms(this::readForm);

    /** For the low six bits of a form's first byte, a mask of the terms that the form may advance. */
    private final int[] termsByFirstByte = new int[64];

    /** The position of the current string. Strings lie apart, so that no phrase continues in the next one. */
    private long origin;

    /** How many words the current field has. */
    private int words;

    /** @param check is called for each value and after every few words, and throws to stop the work */
    public SearchMatcher(SearchQuery query, Runnable check) {
        this.check = check;
        root = query.root();
        terms = query.terms().toArray(new Term[0]);
        matchers = new TermMatcher[terms.length];
        for (Term term : terms) {
            matchers[term.index()] = new TermMatcher(term);
            for (Spelling spelling : term.spellings()) {
                for (int first = spelling.low()[0]; first <= spelling.high()[0]; first++) {
                    termsByFirstByte[first & 63] |= 1 << term.index();
                }
            }
        }
    }

    /**
     * Returns the elements of an array, or a list of just the value if it is no array. For the first argument of MATCH,
     * the result is the fields.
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

    /**
     * Returns how often a term counts in a field that has it. Other spellings count once, and only in the absence of the
     * typed one, because one word can have several forms with the same prefix.
     *
     * @param literal how often the term is written as it was typed
     */
    public static int occurrences(int literal) {
        return Math.max(1, literal);
    }

    public boolean matches(List<Value> fields) {
        reset();
        for (int i = 0; i < fields.size(); i++) {
            readField(fields.get(i));
        }
        return holds(root);
    }

    /** Returns the rank, whether or not the document matches. A field beyond the weights has the weight 1. */
    public double rank(List<Value> fields, double[] weights) {
        double rank = 0;
        for (int i = 0; i < fields.size(); i++) {
            reset();
            readField(fields.get(i));
            int occurrences = 0;
            for (Term term : terms) {
                occurrences += term.ranked() ? matchers[term.index()].occurrences() : 0;
            }
            rank += fieldRank(i < weights.length ? weights[i] : 1, occurrences, words);
        }
        return rank;
    }

    private void reset() {
        words = 0;
        for (TermMatcher matcher : matchers) {
            matcher.reset();
        }
    }

    private void readField(Value field) {
        if (field instanceof Value.Text text) { // the usual case, without an indirect call
            check.run();
            readString(text.value());
        } else {
            SearchedField.forEachString(field, check, this::readString);
        }
    }

    private void readString(String text) {
        if (terms.length == 0) {
            return;
        }
        origin += 1L << Integer.SIZE;
        for (forms.reset(text); forms.nextWord(); forms.emitOthers()) {
            if (++words % WORDS_PER_CHECK == 0) {
                check.run();
            }
            if (termsByFirstByte[forms.firstByte() & 63] != 0) {
                forms.emitWritten();
            }
        }
    }

    private void readForm(byte[] bytes, int offset, int length, int from, int to, boolean written) {
        for (int rest = termsByFirstByte[bytes[offset] & 63]; rest != 0; rest &= rest - 1) {
            matchers[Integer.numberOfTrailingZeros(rest)].advance(
                    bytes, offset, length, origin + from, origin + to, written);
        }
    }

    private boolean holds(Node node) {
        if (node instanceof Term term) {
            return matchers[term.index()].occurrences() > 0;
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
