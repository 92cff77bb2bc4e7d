package io.ibid.core.store.change;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;

/**
 * The rejection of a unit, because some documents lack the writes on which its deltas build. Immutable.
 *
 * @param documents the first of those documents
 * @param total the number of all of them
 */
public record Need(List<Document> documents, int total) implements Proposal {

    public Need {
        documents = List.copyOf(documents);
        if (total < documents.size()) {
            throw new AssertionError("a rejection lists " + documents.size() + " of " + total + " documents");
        }
    }

    /**
     * One document that must be sent again.
     *
     * @param vector the version that this store has; if it is empty, the sender must send the whole document
     */
    public record Document(DocumentKey key, VersionVector vector) {}
}
