package io.ibid.transfer;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** Shows the lists of a stored document as arrays. Unlike a statement under the schema, it hides no other value. */
final class DeclaredLists {
    private DeclaredLists() {}

    /** @param definition null if the schema does not declare the collection */
    static Value.Struct asArrays(Value.Struct document, @Nullable FieldShape definition) {
        return (Value.Struct) convert(document, definition);
    }

    private static Value convert(Value stored, @Nullable FieldShape shape) {
        if (shape == null || !(stored instanceof Value.Struct map)) {
            return stored;
        }
        if (shape.kind() == ShapeKind.LIST) {
            StoredList list = StoredList.of(map);
            boolean hasOtherEntries = list.elements().size() + list.remains().size() < map.size();
            return hasOtherEntries ? map : list.toArray(element -> convert(element.toValue(), shape.element()));
        }
        Value.Struct.Builder fields = Value.Struct.builder(map.size());
        for (int i = 0; i < map.size(); i++) {
            fields.put(map.name(i), convert(map.value(i), shape.child(map.name(i))));
        }
        return fields.build();
    }
}
