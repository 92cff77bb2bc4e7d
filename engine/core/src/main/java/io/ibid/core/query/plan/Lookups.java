package io.ibid.core.query.plan;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.value.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one search reads of a full-text or array index. Immutable.
 *
 * @param spans the distinct words, prefixes or elements
 * @param root combines the documents of the spans to the candidates, which include all matches
 * @param ranked for each term that RANK counts, the numbers of its spans, with the typed spelling first; complete if
 *     the root is exact
 * @param warns whether the function warns about its query
 */
public record Lookups(List<Span> spans, Node root, List<int[]> ranked, boolean warns) {
    /** How a node finds its documents. */
    public enum Kind {
        SPAN,
        /** The rarest operand comes first. */
        AND,
        OR,
        /** The documents of the first operand without those of the second, which is exact. */
        EXCEPT
    }

    /**
     * A set of documents.
     *
     * @param span the number of the span, for that kind
     * @param exact whether each of the documents matches this part of the query
     */
    public record Node(Kind kind, int span, List<Node> operands, boolean exact, Estimate estimate) {}

    /**
     * The estimated size of a node.
     *
     * @param entries the entries that are visited
     * @param sorted the entries of prefixes, which are read and sorted before the first document is known
     * @param share the node's share of all documents
     */
    public record Estimate(double entries, double sorted, double share) {}

    public static boolean isPrefix(Span span) {
        return span.equal().isEmpty();
    }

    /** Returns the numbers of the index keys that have these fields, or null if the index lacks one of them. */
    public static int @Nullable [] keys(IndexShape index, List<Path> fields) {
        int[] keys = new int[fields.size()];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = index.keys().indexOf(new IndexShape.Key(fields.get(i), false));
            if (keys[i] < 0) {
                return null;
            }
        }
        return keys;
    }
}
