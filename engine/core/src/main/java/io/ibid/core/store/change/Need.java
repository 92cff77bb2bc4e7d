package io.ibid.core.store.change;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import java.util.List;

/** The rejection of a unit, because these documents lack the writes on which its deltas build. Immutable. */
public record Need(List<Document> documents) implements Proposal {

    public Need {
        documents = List.copyOf(documents);
    }

    /**
     * One document that must be sent again.
     *
     * @param vector the version that this store has; if it is empty, the sender must send the whole document
     */
    public record Document(DocumentKey key, VersionVector vector) {}
}
