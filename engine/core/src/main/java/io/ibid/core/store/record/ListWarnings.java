package io.ibid.core.store.record;

import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.Warning;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.List;

/** Warns of writes after which one field has both a list and an array, so that statements disagree about it. */
public final class ListWarnings {

    private ListWarnings() {}

    /** Checks a value that is assigned at a path of a stored document. The root stands for an upsert. */
    public static void check(Record document, Path path, Value value, Typing typing, List<Warning> warnings) {
        View stored = value instanceof Value.Array || value instanceof Value.Struct
                ? document.view().at(path)
                : null;
        if (stored == null) {
            return;
        }
        if (value instanceof Value.Struct fields) {
            for (int i = 0; stored.fieldType() == FieldType.MAP && i < fields.size(); i++) {
                if (fields.value(i) instanceof Value.Array || fields.value(i) instanceof Value.Struct) {
                    check(document, path.child(fields.name(i)), fields.value(i), typing, warnings);
                }
            }
        } else if (typing.isList(path) ? stored.isArray() && stored.size() > 0 : holdsList(document, path, stored)) {
            String text = typing.isList(path)
                    ? " held an array, which the LIST hides and does not include. Copy such an array into a new field"
                    : " holds a list, which the array hides. Statements that declare the field as LIST still see the list, and not this write";
            Value id = document.idValue();
            warnings.add(new Warning(id, "Document `_id = " + Json.write(id) + "`: " + path + text));
        }
    }

    private static boolean holdsList(Record document, Path path, View shown) {
        if (shown.fieldType() != FieldType.MAP && !RecordFlags.has(document.flags(), RecordFlags.HIDDEN)) {
            return false;
        }
        return StoredList.resembles(document.row(Typing.ofMapAt(path)).field(path));
    }
}
