package io.ibid.core.auth;

import io.ibid.core.platform.Hex;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The document ids that satisfy a conjunction of terms, such as {@code _id.shop = 'north'}. It holds only hashes of the
 * terms, which are enough to compare two sets. A term is either an equality, with one hash for the field and one for
 * the value, or opaque. Immutable.
 */
public final class IdSet implements Comparable<IdSet> {

    /** The set of all ids, which is the conjunction without terms. */
    public static final IdSet ALL = new IdSet(new long[0]);

    /** The field of the opaque terms. */
    private static final int NO_FIELD = 0;

    /** The terms in ascending order. Each has its field's hash in the upper half. */
    private final long[] terms;

    private IdSet(long[] terms) {
        this.terms = terms;
    }

    /** Returns the ids whose field has this value. */
    static IdSet equality(String field, String value) {
        return term(hash(field) | 1, hash(value));
    }

    /** Returns the ids that satisfy a condition which can only be compared by its source string. */
    static IdSet opaque(String text) {
        return term(NO_FIELD, hash(text));
    }

    private static IdSet term(int field, int value) {
        return new IdSet(new long[] {(long) field << Integer.SIZE | Integer.toUnsignedLong(value)});
    }

    private static int hash(String text) {
        return new ByteReader(Sha256.digest().digest(text.getBytes(StandardCharsets.UTF_8))).fixed32();
    }

    private static int field(long term) {
        return (int) (term >> Integer.SIZE);
    }

    static IdSet read(ByteReader in) {
        long[] terms = new long[in.count(Long.BYTES)];
        Arrays.setAll(terms, index -> in.fixed64());
        Arrays.sort(terms);
        return new IdSet(terms);
    }

    void write(ByteWriter out) {
        out.varint(terms.length);
        Arrays.stream(terms).forEach(out::fixed64);
    }

    /** Returns how much the set counts towards the size limit of a {@link RuleSummary}. */
    int weight() {
        return Math.max(1, terms.length);
    }

    public IdSet intersection(IdSet other) {
        if (contains(other) || other.contains(this)) {
            return contains(other) ? other : this;
        }
        return new IdSet(LongStream.concat(Arrays.stream(terms), Arrays.stream(other.terms))
                .sorted()
                .distinct()
                .toArray());
    }

    /** Returns whether every id of the other set is known to be in this one. */
    public boolean contains(IdSet other) {
        for (long term : terms) {
            if (Arrays.binarySearch(other.terms, term) < 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the two sets are known to have no id in common, because they demand different values of one
     * field.
     */
    public boolean isDisjointFrom(IdSet other) {
        for (long term : terms) {
            for (long otherTerm : other.terms) {
                if (term != otherTerm && field(term) == field(otherTerm) && field(term) != NO_FIELD) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public int compareTo(IdSet other) {
        return Arrays.compare(terms, other.terms);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IdSet that && Arrays.equals(terms, that.terms);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(terms);
    }

    @Override
    public String toString() {
        return Arrays.stream(terms).mapToObj(Hex::format).collect(Collectors.joining(" AND ", "(", ")"));
    }
}
