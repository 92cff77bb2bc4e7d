package io.ibid.core.store.decision;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Typing;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * Rejects an object of very many fields before it is written. Each field becomes a cell with its whole path, which
 * takes hundreds of bytes, so {@link DocumentSize} would see the document too late. Used once.
 */
final class WideValue {
    /** An object with fewer fields is left to {@link DocumentSize}, which knows the exact size. */
    private static final int FIELDS_MIN = 100_000;

    /** The offset, the name's length and the tag of a stored field. */
    private static final int FIELD_BYTES_MIN = 3;

    private long fields;
    private long leastBytes;
    private long pathKeys;

    /** Whether an array may be a LIST, whose elements become fields. */
    private final boolean entersArrays;

    private WideValue(boolean entersArrays) {
        this.entersArrays = entersArrays;
    }

    /**
     * Throws {@code query/execution} if the field names alone exceed the hard limit, or the paths alone are too large
     * to sync.
     */
    static void check(Value value, Typing typing, WriteSettings settings) {
        if (!(value instanceof Value.Struct || value instanceof Value.Array)) {
            return;
        }
        WideValue measured = new WideValue(typing.shape() != null);
        measured.visit(value, 0);
        if (measured.fields < FIELDS_MIN) {
            return;
        }
        if (settings.refuses(measured.leastBytes)) {
            throw measured.refusal("its size is at least " + measured.leastBytes + " bytes and exceeds limit of "
                    + settings.hardBytesMax() + " bytes");
        }
        // On the wire, each key of a path has a length and a character.
        if (typing.objects() == FieldType.MAP && 2 * measured.pathKeys > SyncThreshold.ENTRY_BYTES.value()) {
            throw measured.refusal("their paths have " + measured.pathKeys + " keys, and the limit is "
                    + SyncThreshold.ENTRY_BYTES.value() / 2 + "; nest the fields less deeply, or split the document");
        }
    }

    private void add(Value.Struct object, int depth) {
        fields += object.size();
        pathKeys += (long) depth * object.size();
        for (int i = 0; i < object.size(); i++) {
            leastBytes += FIELD_BYTES_MIN + object.name(i).length();
            visit(object.value(i), depth);
        }
    }

    private void visit(Value value, int depth) {
        if (depth < Nesting.MAX && value instanceof Value.Struct object) {
            add(object, depth + 1);
        } else if (depth < Nesting.MAX && entersArrays && value instanceof Value.Array(List<Value> elements)) {
            elements.forEach(element -> visit(element, depth + 1));
        }
    }

    private IbidException refusal(String cause) {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION, "Cannot write an object of " + fields + " fields: " + cause);
    }
}
