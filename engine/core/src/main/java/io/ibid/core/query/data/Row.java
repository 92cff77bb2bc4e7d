package io.ibid.core.query.data;

import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.schema.Misfit;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One visible document as a statement sees it under its {@link Typing}: an invisible variant of a field is MISSING.
 * Immutable, and stays valid after its {@link Rows} have advanced or are closed.
 */
public interface Row {

    /** Returns the document's {@code _id}. */
    Value id();

    /** Returns the document's {@code _id} as a key. An implementation that already has the key overrides this. */
    default DocumentId documentId() {
        return DocumentId.of(id());
    }

    /** Returns whether the document is deleted, and has only the fields that were updated concurrently. */
    default boolean isHusk() {
        return false;
    }

    /**
     * Returns the value of one field, or MISSING if it does not exist or the path crosses a value that is not an
     * object. The path may lead through maps, registers that hold an object, and attachment tokens, and only the result
     * is decoded. The path is never empty, and never begins with {@code _id}.
     */
    Value field(Path path);

    /** As {@link #field(Path)}, and reports the values on that path or below it that do not fit their declarations. */
    default Value field(Path path, MisfitListener listener) {
        return field(path);
    }

    /**
     * Estimates the memory that {@link #field} allocates, or {@link #document} for the root path.
     *
     * @param smallBytes the result is 0 if the stored value is no larger, so that most reads skip the estimate
     */
    default long decodedBytes(Path path, int smallBytes) {
        return 0;
    }

    /** Reports the values that {@link #document} lacks, because they do not fit their declarations. */
    default void reportMisfits(MisfitListener listener) {}

    /**
     * Returns why queries leave this document out, or null: it lacks a REQUIRED field, or its id does not fit. A
     * {@link Source} returns such documents too, because mutations must find them.
     */
    default @Nullable Misfit violation() {
        return violation(name -> true);
    }

    /** As {@link #violation()}, for only some top-level fields. */
    default @Nullable Misfit violation(Predicate<String> fields) {
        return null;
    }

    /**
     * Compares a field with a value, as {@link Comparison#order} does. An implementation that can do so without
     * decoding the field overrides this.
     */
    default int compare(Path path, Value value) {
        return Comparison.order(field(path), value);
    }

    /** As {@link #compare(Path, Value)}, and reports a field that does not fit its declaration. */
    default int compare(Path path, Value value, MisfitListener listener) {
        return compare(path, value);
    }

    /** Returns the whole document, including {@code _id}. */
    Value.Struct document();

    /** Returns true if the stored forms show, without decoding, that both documents are equal. False proves nothing. */
    default boolean isStoredLike(Row other) {
        return false;
    }

    /** Writes {@link #document} as JSON, without building it if the stored form allows that. */
    void appendJson(StringBuilder out);

    /** Writes {@link #document} as canonical CBOR. */
    default void appendCbor(ByteWriter out) {
        Cbor.write(out, document());
    }

    /**
     * Returns one object per concurrent value of the field, the winner first, with {@code value}, {@code type},
     * {@code time} (epoch ms) and {@code author} (hexadecimal). Without a conflict the array has one element. For a
     * missing field the result is MISSING.
     */
    Value siblings(Path path);

    /**
     * Returns the types that the document's JSON does not show: an array of {@code {path, type}} for each counter,
     * attachment, binary value, and object that is a register. Returns MISSING if there are none.
     */
    default Value fieldTypes() {
        return Value.MISSING;
    }

    /** Returns the bytes from which an import restores the counter shares, or MISSING if there is no counter. */
    default Value mergeState() {
        return Value.MISSING;
    }

    /**
     * Returns an array of {@code {path, values}} for each field with concurrent values, in the form of
     * {@link #siblings}. Returns MISSING if there are none.
     */
    default Value conflicts() {
        return Value.MISSING;
    }

    /** Returns an array of {@code {path, edited}} for each list element that was edited and removed concurrently, or MISSING. */
    default Value removedEdits() {
        return Value.MISSING;
    }

    /** Returns the CRDT type of a field that this row shows, or null if the row is no stored document. */
    default @Nullable FieldType typeAt(Path path) {
        return null;
    }

    /** Decodes the document, and returns what the COUNTER at each path would show without its increments. */
    default ToLongFunction<Path> counterBases() {
        return path -> 0;
    }

    /** Returns the collection of a stored document, and null for any other row. */
    default @Nullable String collection() {
        return null;
    }

    /** Returns a stored document as another typing shows it. */
    default Row withTyping(Typing typing) {
        return this;
    }

    /** Estimates the heap size of this row, by which a sort accounts for its rows. */
    int memoryBytes();
}
