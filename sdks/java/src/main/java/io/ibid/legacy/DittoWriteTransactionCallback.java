package io.ibid.legacy;

/** The body of a write transaction. */
@FunctionalInterface
public interface DittoWriteTransactionCallback {

    /** Called once, on the caller's thread. An exception rolls all changes back. */
    void write(DittoWriteTransaction transaction) throws Exception;
}
