package io.ibid.core.store.decision;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a write that is far too large before it is built. Each field and each element of a LIST becomes cells with
 * their whole paths, which take hundreds of bytes, so {@link DocumentSize} would see the document too late. Used once.
 */
final class WideValue {
    /** A write of fewer fields is left to {@link DocumentSize}, which knows the exact size. */
    private static final int FIELDS_MIN = 100_000;

    /** The same holds for a write of fewer bytes. One argument can exceed this, if it is assigned many times. */
    private static final int BYTES_MIN = 16 << 20;

    /** The offset, the name's length and the tag of a stored field. */
    private static final int FIELD_BYTES_MIN = 3;

    /** A stored entry of a LIST, with its position, and without its key and its value. */
    private static final int ENTRY_BYTES_MIN = 24;

    /** The length of the key that an element without an id gets. */
    private static final int GENERATED_KEY_BYTES = 8;

    private final WriteSettings settings;
    private long fields;
    private long leastBytes;
    private long pathKeys;

    private WideValue(WriteSettings settings) {
        this.settings = settings;
    }

    /** Throws {@code query/execution} if a document surely exceeds the hard limit, or its paths are too large to sync. */
    static void check(Value.Struct document, Typing typing, WriteSettings settings) {
        WideValue measured = new WideValue(settings);
        measured.visit(document, typing.shape(), 0, true);
        measured.requireShortPaths(typing);
    }

    /** Checks the values that an update assigns, together. */
    static void check(List<Modification> modifications, Typing typing, WriteSettings settings) {
        WideValue measured = new WideValue(settings);
        for (Modification modification : modifications) {
            if (modification instanceof Modification.Set set) {
                measured.visit(set.value(), typing.shapeAt(set.path()), 0, true);
            }
        }
        measured.requireShortPaths(typing);
    }

    /** @param hasCells false within an array that is a register */
    private void visit(Value value, @Nullable FieldShape shape, int depth, boolean hasCells) {
        if (value instanceof Value.Text(String text)) {
            leastBytes += text.length();
        } else if (value instanceof Value.Binary binary) {
            leastBytes += binary.bytes().length;
        } else if (depth < Nesting.MAX && value instanceof Value.Struct object) {
            addFields(object, shape, depth + 1, hasCells);
        } else if (depth < Nesting.MAX && value instanceof Value.Array(List<Value> elements)) {
            addElements(elements, shape, depth + 1);
        }
        if ((fields >= FIELDS_MIN || leastBytes >= BYTES_MIN) && settings.refuses(leastBytes)) {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "Cannot write the document: its size is at least " + leastBytes + " bytes and exceeds limit of "
                            + settings.hardBytesMax() + " bytes");
        }
    }

    private void addFields(Value.Struct object, @Nullable FieldShape shape, int depth, boolean hasCells) {
        if (hasCells) {
            fields += object.size();
            pathKeys += (long) depth * object.size();
        }
        for (int i = 0; i < object.size(); i++) {
            leastBytes += FIELD_BYTES_MIN + object.name(i).length();
            visit(object.value(i), shape == null ? null : shape.child(object.name(i)), depth, hasCells);
        }
    }

    private void addElements(List<Value> elements, @Nullable FieldShape shape, int depth) {
        FieldShape list = shape != null && shape.kind() == ShapeKind.LIST ? shape : null;
        for (Value element : elements) {
            leastBytes++;
            if (list != null) {
                fields++;
                leastBytes += ENTRY_BYTES_MIN + (element instanceof Value.Struct ? 0 : GENERATED_KEY_BYTES);
            }
            visit(element, list == null ? null : list.element(), depth, list != null);
        }
    }

    /** On the wire, each key of a path has a length and a character. */
    private void requireShortPaths(Typing typing) {
        if (fields >= FIELDS_MIN
                && typing.objects() == FieldType.MAP
                && 2 * pathKeys > SyncThreshold.ENTRY_BYTES.value()) {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "Cannot write an object of " + fields + " fields: their paths have " + pathKeys
                            + " keys, and the limit is " + SyncThreshold.ENTRY_BYTES.value() / 2
                            + "; nest the fields less deeply, or split the document");
        }
    }
}
