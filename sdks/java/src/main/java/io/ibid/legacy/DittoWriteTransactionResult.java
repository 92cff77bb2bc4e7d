package io.ibid.legacy;

/** One document that a write transaction has written. */
public sealed interface DittoWriteTransactionResult {

    DittoDocumentId getDocId();

    String getCollectionName();

    /** The document was upserted. */
    record Inserted(DittoDocumentId getDocId, String getCollectionName) implements DittoWriteTransactionResult {}

    /** The document was updated. */
    record Updated(DittoDocumentId getDocId, String getCollectionName) implements DittoWriteTransactionResult {}

    /** The document was deleted on all peers. */
    record Removed(DittoDocumentId getDocId, String getCollectionName) implements DittoWriteTransactionResult {}

    /** The document was evicted from this device. */
    record Evicted(DittoDocumentId getDocId, String getCollectionName) implements DittoWriteTransactionResult {}
}
