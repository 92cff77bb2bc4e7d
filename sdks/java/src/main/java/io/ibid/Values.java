package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.ValueAccessor;
import io.ibid.serialization.DittoCborSerializable;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between the engine's values and the API's. */
final class Values {

    static {
        DittoCborSerializable.nullValue(); // initializes the class, which installs the ValueAccessor
    }

    private Values() {}

    /** Converts a statement's arguments during its call, because the application may change its objects afterwards. */
    static Value.Struct arguments(@Nullable Map<String, ?> arguments) throws DittoException {
        try {
            return PlainValues.arguments(arguments);
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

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
