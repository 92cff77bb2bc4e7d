package io.ibid.core.query.schema;

import io.ibid.core.list.StoredList;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;

/**
 * A stored value that does not fit what a statement declares or writes, and is therefore hidden. Reads and writes report
 * it in the same sentence.
 *
 * @param path where the value is, such as {@code items[2].text}
 * @param reason continues a sentence that begins with the path
 * @param consequence continues that sentence after "so"
 * @param remedy a further sentence, or empty
 */
public record Misfit(String path, String reason, String consequence, String remedy) {
    static final String IS_MISSING = "it is MISSING";

    public Misfit(String path, String reason) {
        this(path, reason, IS_MISSING, "");
    }

    /** Describes a value that a statement hides by declaring or writing another CRDT type. */
    public static Misfit ofCrdtType(String path, Value hidden, FieldType stored, ShapeKind used) {
        // Warnings are logged, so they quote no value but a number.
        String value = ShapeKind.NUMBER.accepts(hidden)
                ? Json.write(hidden)
                : StoredList.resembles(hidden) ? "a list" : ShapeFilter.describe(hidden);
        return new Misfit(
                path,
                "holds " + value + " as " + stored + ", but this statement uses "
                        + (used == ShapeKind.OBJECT ? ShapeKind.REGISTER : used),
                "it hides that value",
                "Declare one type for all writers, in their statements or their schema (at a server: ibid schema set)");
    }

    public Misfit withConsequence(String other) {
        return new Misfit(path, reason, other, remedy);
    }

    /** Returns the text of the warning, without the name of the document. */
    public String warning() {
        return this + ", so " + consequence + (remedy.isEmpty() ? "" : ". " + remedy);
    }

    @Override
    public String toString() {
        return path + " " + reason;
    }
}
