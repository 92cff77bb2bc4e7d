package io.ibid.transfer.file;

import java.io.IOException;

/** Writes documents in one format. Closing it removes its temporary files, and leaves the target open. */
public interface DocumentWriter extends AutoCloseable {

    void add(TypedDocument document) throws IOException;

    /** Completes the output after the last document. */
    void finish() throws IOException;

    @Override
    default void close() throws IOException {}
}
