package io.ibid.legacy;

import java.util.List;

/** Changes the documents of a cursor operation. */
@FunctionalInterface
public interface DittoMutableDocumentsUpdater {

    /** Called once, inside the transaction. An exception rolls all changes back. */
    void update(List<DittoMutableDocument> documents) throws Exception;
}
