package io.ibid.core.store.record;

import io.ibid.core.value.Path;
import io.ibid.core.value.Tag;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of {@code field_types(document)}: the field types that a document's JSON does not show. An export stores
 * this list, so that an import can write each field with its original type. Used once.
 */
final class FieldTypeList {
    private final DocumentRow row;
    private final List<Value> entries = new ArrayList<>();
    /** The names and array indexes that lead to the value being visited. */
    private final List<Value> steps = new ArrayList<>();

    private FieldTypeList(DocumentRow row) {
        this.row = row;
    }

    /** Returns an array of {@code {path, type}}, or MISSING if the JSON shows all types. */
    static Value of(DocumentRow row) {
        FieldTypeList list = new FieldTypeList(row);
        list.visitAt(Value.of(DocumentRow.ID), row.id());
        list.visitMap(row.view, Path.ROOT);
        return list.entries.isEmpty() ? Value.MISSING : new Value.Array(list.entries);
    }

    private void visitMap(View map, Path path) {
        for (int i = 0; i < map.size(); i++) {
            View field = map.child(i);
            if (isPlainScalar(field.tag())) {
                continue;
            }
            Path at = path.child(map.name(i));
            if (row.isShown(at, field)) {
                steps.add(Value.of(map.name(i)));
                visitField(field, at);
                steps.removeLast();
            }
        }
    }

    private static boolean isPlainScalar(Tag tag) {
        return switch (tag) {
            case NULL, FALSE, TRUE, INT, FLOAT, TEXT -> true;
            default -> false;
        };
    }

    private void visitField(View field, Path path) {
        switch (field.tag()) {
            case MAP -> {
                // Without a declaration, an object with the shape of a token would become an attachment.
                if (field.field("len") != null && AttachmentToken.is(field.toValue())) {
                    add("MAP");
                }
                visitMap(field, path);
            }
            case STRUCT, ATTACHMENT, COUNTER, PN_COUNTER -> {
                add(field.fieldType().name());
                visit(field.toValue());
            }
            default -> visit(field.toValue());
        }
    }

    /** Finds the binary values. */
    private void visit(Value value) {
        switch (value) {
            case Value.Binary binary -> add("BINARY");
            case Value.Array(List<Value> elements) -> {
                for (int i = 0; i < elements.size(); i++) {
                    visitAt(Value.of(i), elements.get(i));
                }
            }
            case Value.Struct struct -> {
                for (int i = 0; i < struct.size(); i++) {
                    visitAt(Value.of(struct.name(i)), struct.value(i));
                }
            }
            default -> {}
        }
    }

    private void visitAt(Value step, Value value) {
        steps.add(step);
        visit(value);
        steps.removeLast();
    }

    private void add(String type) {
        entries.add(Value.Struct.builder()
                .put("path", new Value.Array(steps))
                .put("type", Value.of(type))
                .build());
    }
}
