package io.ibid.core.query.data;

import org.jspecify.annotations.Nullable;

/**
 * Reads a full-text or array index in one snapshot, which it holds until it is closed. Later writes of the transaction
 * do not change what it returns. Confined to one thread.
 */
public interface InvertedReader extends AutoCloseable {

    /**
     * Returns the postings of a span. Those of one word or element are in id order, and name each document once. Those
     * of a prefix are ordered by word first. Long elements are truncated, so an array index may return too many.
     */
    Postings postings(Span span);

    /** Returns, in id order, the documents that have no postings, and that every scan must therefore test. */
    Postings loose();

    /** Returns false if the typing may hide an indexed field, so that a posting does not prove a match. */
    boolean isExact();

    /** Returns false if a schema may hide this document, or a part of its indexed fields, so that it must be tested. */
    boolean vouchesFor(byte[] id);

    /** Reads the document of a posting. Returns null if it is not visible. */
    @Nullable
    Row row(byte[] id);

    /** Releases the snapshot, and closes all postings. */
    @Override
    void close();
}
