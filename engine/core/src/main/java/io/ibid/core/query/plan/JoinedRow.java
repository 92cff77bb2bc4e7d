package io.ibid.core.query.plan;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The documents of a join as one result row, each under its alias. They are decoded only when a caller asks for the
 * value.
 */
final class JoinedRow implements ResultRow {
    private final String[] aliases;
    private final @Nullable Row[] documents;

    /** @param aliases in the order in which the row's JSON lists them */
    JoinedRow(String[] aliases, @Nullable Row[] documents) {
        this.aliases = aliases;
        this.documents = documents;
    }

    @Override
    public Value.Struct value() {
        Value.Struct.Builder value = Value.Struct.builder();
        for (int i = 0; i < aliases.length; i++) {
            Row document = documents[i];
            if (document != null) {
                value.put(aliases[i], document.document());
            }
        }
        return value.build();
    }

    @Override
    public void appendJson(StringBuilder out) {
        char separator = '{';
        for (int i = 0; i < aliases.length; i++) {
            Row document = documents[i];
            if (document != null) {
                out.append(separator);
                Json.appendText(out, aliases[i]);
                out.append(':');
                document.appendJson(out);
                separator = ',';
            }
        }
        out.append(separator == '{' ? "{}" : "}");
    }

    @Override
    public long memoryBytes() {
        long bytes = 2 * Sizes.OBJECT;
        for (Row document : documents) {
            bytes += document == null ? 0 : document.memoryBytes();
        }
        return bytes;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object in the heap
    public long sharedBytes(ResultRow previous) {
        long bytes = 0;
        if (previous instanceof JoinedRow other) {
            for (int i = 0; i < documents.length; i++) {
                Row document = documents[i];
                bytes += document != null && document == other.documents[i] ? document.memoryBytes() : 0;
            }
        }
        return bytes;
    }

    /** Returns null, because the row consists of several documents. */
    @Override
    public @Nullable Row document() {
        return null;
    }
}
