package io.ibid.server.transfer;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.Value;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows the lists of a stored document as arrays. Unlike a statement under the schema, it hides no other value. */
public final class DeclaredLists {
    private DeclaredLists() {}

    /** @param definition null if the schema does not declare the collection */
    public static Value.Struct asArrays(Value.Struct document, @Nullable FieldShape definition) {
        return (Value.Struct) convert(document, definition);
    }

    /**
     * Returns a condition for a statement that ignores the schema, in which the declared lists are arrays nevertheless.
     *
     * @param collection as it is written in a statement
     * @param where blank for all documents
     */
    public static String condition(String collection, String where, @Nullable FieldShape definition) {
        boolean namesList = definition != null && listNames(definition).anyMatch(name -> hasWord(where, name));
        return namesList
                ? "_id IN (SELECT /*+ {\"#undeclared\": false} */ _id FROM " + collection + " WHERE (\n" + where
                        + "\n))"
                : where;
    }

    /** Returns the names of the fields that are or hold a list. */
    private static Stream<String> listNames(FieldShape definition) {
        return definition.fields().keySet().stream().filter(name -> hasList(definition.child(name)));
    }

    private static boolean hasList(@Nullable FieldShape shape) {
        return shape != null
                && (shape.kind() == ShapeKind.LIST
                        || hasList(shape.element())
                        || listNames(shape).findAny().isPresent());
    }

    private static boolean hasWord(String text, String word) {
        return Pattern.compile("(?<!\\w)" + Pattern.quote(word) + "(?!\\w)")
                .matcher(text)
                .find();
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
