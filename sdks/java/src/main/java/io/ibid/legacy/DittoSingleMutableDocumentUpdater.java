package io.ibid.legacy;

/** Changes one document. */
@FunctionalInterface
public interface DittoSingleMutableDocumentUpdater {

    /** Called once inside the transaction, unless the document does not exist. An exception rolls all changes back. */
    void update(DittoMutableDocument document) throws Exception;
}
