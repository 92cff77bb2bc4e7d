package io.ibid.web.store;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.web.engine.Call;

/** The arguments of a statement. The page encodes them when the app makes the call, and sends the bytes as {@code args}. */
public final class Arguments {
    private Arguments() {}

    public static Value.Struct of(Call call) {
        if (call.arguments().get("args") instanceof Value.Binary cbor
                && Cbor.decodeAny(cbor.bytes()) instanceof Value.Struct arguments) {
            return arguments;
        }
        return call.struct("args");
    }
}
