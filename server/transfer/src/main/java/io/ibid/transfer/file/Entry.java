package io.ibid.transfer.file;

import io.ibid.core.value.Value;
import java.io.InputStream;

/** A document, an index or an attachment in a file. Only an archive has indexes. */
public sealed interface Entry {

    /** Returns the line on which the entry begins, starting at 1. */
    long line();

    /**
     * A document.
     *
     * @param bytes roughly the document's size in memory, and at least its number of characters
     */
    record Document(long line, String collection, TypedDocument content, long bytes) implements Entry {
        /** Returns the id, or MISSING if the database is to generate one. */
        public Value id() {
            return content.fields().get("_id");
        }
    }

    /**
     * An index.
     *
     * @param keys the keys as CREATE INDEX lists them
     */
    record Index(long line, String collection, String name, boolean isFulltext, String keys) implements Entry {}

    /**
     * An attachment's blob.
     *
     * @param content can be read until the consumer of this entry returns
     */
    record Attachment(long line, long length, InputStream content) implements Entry {}
}
