package io.ibid.transfer.file;

import io.ibid.core.value.Value;
import java.io.InputStream;

/** One thing that a file holds for a database. Only an archive has others than documents. */
public sealed interface Entry {

    /** Where the entry begins in the file, from 1. */
    long line();

    /** @param bytes roughly what the document takes in memory, and at least its number of characters */
    record Document(long line, String collection, TypedDocument content, long bytes) implements Entry {
        /** MISSING when the database is to generate one. */
        public Value id() {
            return content.fields().get("_id");
        }
    }

    /** @param keys as CREATE INDEX lists them */
    record Index(long line, String collection, String name, String keys) implements Entry {}

    /** @param content can be read until the consumer of this entry returns */
    record Attachment(long line, long length, InputStream content) implements Entry {}
}
