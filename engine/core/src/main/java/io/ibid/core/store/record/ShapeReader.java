package io.ibid.core.store.record;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeFilter;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Tag;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a stored value as its declaration shows it. This class tests the CRDT types, and leaves the types of values
 * to its {@link ShapeFilter}. Confined to one thread.
 *
 * @param strict whether an untyped field shows only a register
 */
public record ShapeReader(ShapeFilter filter, boolean strict) {
    /** Returns the visible part of a value, or MISSING. A null shape stands for an untyped value. */
    public Value read(View stored, @Nullable FieldShape shape) {
        FieldType type = stored.fieldType();
        if (shape == null) {
            return strict && type != FieldType.REGISTER ? Value.MISSING : stored.toValue();
        }
        if (!shape.reads(type) && stored.tag() != Tag.NULL && !shape.readsInstead(type, stored.toValue())) {
            return filter.rejectCrdtType(shape, stored.toValue(), type);
        }
        if (type != FieldType.MAP || shape.readsMaps()) {
            return filter.value(shape, stored.toValue());
        }
        return shape.kind() == ShapeKind.LIST ? list(stored, shape) : filter.complete(shape, fields(stored, shape));
    }

    /** Returns the visible fields of a map, even if a REQUIRED one is not among them. */
    Value.Struct fields(View map, FieldShape shape) {
        int size = map.size();
        Value.Struct.Builder seen = Value.Struct.builder(size);
        for (int i = 0; i < size; i++) {
            String name = map.name(i);
            FieldShape field = shape.child(name);
            if (field != null || !shape.closed()) {
                seen.put(name, field(name, map.child(i), field));
            }
        }
        return seen.build();
    }

    /** As {@link #read}, with the name or the path under which misfits are reported. */
    Value field(String name, View stored, @Nullable FieldShape shape) {
        return filter.under(name, () -> read(stored, shape));
    }

    private Value list(View map, FieldShape shape) {
        List<StoredList.Element> elements = StoredList.of(map).elements();
        return filter.array(elements.size(), i -> element(elements.get(i).value(), shape.element()));
    }

    /** As {@link #read}, for an element of a list. Even strict mode shows an untyped element. */
    Value element(View stored, @Nullable FieldShape shape) {
        if (shape != null) {
            return read(stored, shape);
        }
        return strict && stored.tag() == Tag.MAP ? fields(stored, FieldShape.of(ShapeKind.MAP)) : stored.toValue();
    }
}
