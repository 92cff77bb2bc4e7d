package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;

/**
 * Stands for a document of which only the id is needed for now: in a kept tuple, or after a search that the index has
 * decided. {@link KeptTuples#restore} reads the document.
 */
record RowReference(DocumentId documentId) implements Row {

    @Override
    public Value id() {
        return documentId.value();
    }

    @Override
    public Value field(Path path) {
        throw notRead();
    }

    @Override
    public Value.Struct document() {
        throw notRead();
    }

    @Override
    public void appendJson(StringBuilder out) {
        throw notRead();
    }

    @Override
    public Value siblings(Path path) {
        throw notRead();
    }

    @Override
    public int memoryBytes() {
        return (int) (2 * Sizes.of(id()));
    }

    private AssertionError notRead() {
        return new AssertionError("document " + documentId + " was not read");
    }
}
