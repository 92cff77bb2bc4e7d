package io.ibid.cli.schema;

import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.TypedDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a stored document does not fit its collection's definition. A document fits if its fields have the
 * declared CRDT types, and the engine's {@link WriteCheck} would accept an INSERT of it.
 */
final class DocumentCheck {
    private final FieldShape shape;
    private final WriteCheck writeCheck;
    private final boolean ignoresUndeclared;

    DocumentCheck(String collection, FieldShape shape, boolean ignoresUndeclared) {
        this.shape = shape;
        this.writeCheck = new WriteCheck(collection, shape);
        this.ignoresUndeclared = ignoresUndeclared;
    }

    /** Returns a sentence for each path that does not fit. */
    Map<String, String> misfits(TypedDocument document) {
        Map<String, String> misfits = new TreeMap<>();
        Value.Struct inserted = object(StoredValue.of(document), shape, "", misfits)
                .with(FieldShape.ID, document.fields().get(FieldShape.ID)); // no part of an id can be ignored
        Limits limits =
                Limits.of(System.currentTimeMillis(), Runtime.getRuntime().maxMemory() / 4);
        writeCheck.document(inserted, WriteCheck.Former.NONE, false, limits, misfits::putIfAbsent);
        return misfits;
    }

    /** Returns the value as a statement would write it, or NULL after reporting that it has another CRDT type. */
    private Value written(StoredValue stored, @Nullable FieldShape declared, String path, Map<String, String> misfits) {
        if (declared == null || stored.isNull()) {
            return stored.value();
        }
        ShapeKind kind = declared.kind();
        if (!declared.reads(stored.type()) && !declared.readsInstead(stored.type(), stored.value())) {
            misfits.put(
                    path,
                    path + " is declared as " + (kind == ShapeKind.OBJECT ? ShapeKind.REGISTER : kind)
                            + ", but stored as the " + stored.type() + " " + WriteCheck.shown(stored.value()));
            return Value.NULL;
        }
        if (kind == ShapeKind.LIST) {
            stored.malformedKeys()
                    .forEach(key -> misfits.put(path + "." + key, path + "." + key + " is no element of a LIST"));
        } else if (!kind.accepts(stored.value())) {
            return stored.value();
        }
        return switch (kind) {
            case MAP, OBJECT -> object(stored, declared, path + ".", misfits);
            case ARRAY, LIST -> array(stored, declared, path, misfits);
            default -> stored.value();
        };
    }

    private Value.Struct object(StoredValue stored, FieldShape declared, String prefix, Map<String, String> misfits) {
        Value.Struct.Builder object = Value.Struct.builder();
        stored.fields().forEach((name, field) -> {
            boolean isUndeclared = declared.closed() && declared.child(name) == null;
            if (!(isUndeclared && ignoresUndeclared)) {
                object.put(name, written(field, declared.child(name), prefix + name, misfits));
            }
        });
        return object.build();
    }

    private Value array(StoredValue stored, FieldShape declared, String path, Map<String, String> misfits) {
        List<Value> elements = new ArrayList<>();
        for (StoredValue element : stored.elements()) {
            elements.add(written(element, declared.element(), path + "[" + elements.size() + "]", misfits));
        }
        return new Value.Array(elements);
    }
}
