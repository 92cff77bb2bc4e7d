package io.ibid;

import io.ibid.core.value.Value;
import io.ibid.peer.sdk.ValueAccessor;
import io.ibid.serialization.DittoCborSerializable;
import org.jspecify.annotations.Nullable;

/** Converts the engine's values to the API's. */
final class Values {

    static {
        DittoCborSerializable.nullValue(); // initializes the class, which installs the ValueAccessor
    }

    private Values() {}

    static DittoCborSerializable wrapped(Value value) {
        return (DittoCborSerializable) ValueAccessor.wrapped(value);
    }

    static DittoCborSerializable.Dictionary dictionary(Value.Struct struct) {
        return (DittoCborSerializable.Dictionary) ValueAccessor.wrapped(struct);
    }

    static DittoCborSerializable.@Nullable Dictionary dictionaryOrNull(Value.@Nullable Struct struct) {
        return struct == null ? null : dictionary(struct);
    }
}
