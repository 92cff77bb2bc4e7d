package io.ibid.core.membership;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * One set of one login, as an operator sees it.
 *
 * @param query the set's query, with the claims filled in
 * @param values a view of all values that count at the server, in the set's order
 * @param inCredential how many of them the credential holds; all, if no rule names the set
 * @param tooLargeForCredential how many of the others no credential can hold, however much room it has
 * @param exceedsLimit whether the server's own limit leaves further values out
 * @param skipped how many documents have a value that no rule can hold
 * @param skippedExamples a few of those documents
 */
public record SetValues(
        String name,
        String query,
        String collection,
        List<Value> values,
        int inCredential,
        int tooLargeForCredential,
        boolean exceedsLimit,
        long skipped,
        List<SkippedDocument> skippedExamples) {

    /** @param reason a clause such as "its value is missing" */
    public record SkippedDocument(DocumentId id, String reason) {}

    /** Returns whether the credential lacks values. */
    public boolean isTruncated() {
        return exceedsLimit || inCredential < values.size();
    }
}
