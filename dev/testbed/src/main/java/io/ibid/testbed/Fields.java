package io.ibid.testbed;

import io.ibid.core.value.Value;
import java.util.List;

/** Reads the fields of a response. An absent or null field is empty, or 0. */
public final class Fields {
    private Fields() {}

    public static List<Value.Struct> structs(Value.Struct struct, String name) {
        return struct.get(name) instanceof Value.Array array
                ? array.elements().stream().map(Value.Struct.class::cast).toList()
                : List.of();
    }

    public static String text(Value.Struct struct, String name) {
        return struct.get(name) instanceof Value.Text text ? text.value() : "";
    }

    public static long number(Value.Struct struct, String name) {
        return struct.get(name) instanceof Value.Int number ? number.value() : 0;
    }
}
