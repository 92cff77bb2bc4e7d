package io.ibid.runtime.device;

import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Supplier;

/** A system collection whose rows are made when it is read. */
record ComputedCollection(String name, Supplier<List<Value.Struct>> source) implements SystemCollection {
    @Override
    public List<Value.Struct> rows() {
        return source.get();
    }

    /** Returns a row that has a name and one value. */
    static Value.Struct row(String id, Value value) {
        return Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("value", value)
                .build();
    }
}
