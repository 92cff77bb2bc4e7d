package io.ibid.core.membership;

import io.ibid.core.auth.SetMembers;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One set in one state of the store. {@link SetUpdate} derives the next one, which shares most of its memory. Immutable.
 *
 * @param bound the query with the values of the earlier sets, and with the time
 * @param overflows whether values were dropped at the server's limit
 * @param lacksReferences whether references were dropped at their limit; each value still has its first one
 * @param documentsRead the cost of the last run of the whole query
 */
record EvaluatedSet(
        SetQuery query,
        ColumnQuery bound,
        SetReferences references,
        RankedMembers members,
        MerkleSet values,
        boolean overflows,
        boolean lacksReferences,
        long documentsRead) {
    private static final int QUERY_BYTES = 4_096;
    private static final int MEMBER_BYTES = 256;
    private static final int SKIPPED_EXAMPLES = 3;

    EvaluatedSet {
        if (members.size() != values.size()) {
            throw new AssertionError("the set " + query.name() + " has " + members.size() + " members, but "
                    + values.size() + " values");
        }
    }

    static EvaluatedSet unevaluated(SetQuery query) {
        return new EvaluatedSet(
                query,
                query.compiled(),
                SetReferences.EMPTY,
                RankedMembers.EMPTY,
                MerkleSet.EMPTY,
                /* overflows= */ false,
                /* lacksReferences= */ false,
                0);
    }

    /**
     * Returns whether the set needs an update, now that the document has this content.
     *
     * @param row null if the document is absent or a husk
     */
    boolean isAffectedBy(DocumentId document, @Nullable Row row) {
        return !List.copyOf(query.referencesOf(bound, row, given -> {})).equals(references.of(document));
    }

    /** Returns the same values under another query, which must then run as a whole. */
    EvaluatedSet withQuery(SetQuery other) {
        return new EvaluatedSet(
                other, other.compiled(), references, members, values, overflows, lacksReferences, documentsRead);
    }

    /** Returns how many documents any change of the time makes the set read. */
    long polledDocuments() {
        return lacksReferences && bound.readsClock()
                ? documentsRead
                : references.ofRole(SetReference.POLLED).size();
    }

    SetValues describe(SetMembers credential) {
        List<SetReference> skipped = references.ofRole(SetReference.SKIPPED);
        return new SetValues(
                query.name(),
                query.text(),
                bound.collection(),
                members.values(),
                query.uses() == 0 ? members.size() : credential.of(query.name()).size(),
                members.size() - members.eligible().size(),
                overflows,
                skipped.size(),
                skipped.stream()
                        .limit(SKIPPED_EXAMPLES)
                        .map(example -> new SetValues.SkippedDocument(
                                example.document(), ((Value.Text) example.value()).value()))
                        .toList());
    }

    /** Estimates the heap size. */
    long memoryBytes() {
        return QUERY_BYTES + references.memoryBytes() + (long) MEMBER_BYTES * members.size();
    }
}
