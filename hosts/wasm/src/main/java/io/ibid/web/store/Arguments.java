package io.ibid.web.store;

import io.ibid.core.value.Value;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Calls;

/**
 * The arguments of a statement. The page encodes them when the app makes the call, and sends the bytes as {@code args}.
 */
public final class Arguments {
    private Arguments() {}

    public static Value.Struct of(Call call) {
        return call.arguments().get("args") instanceof Value.Binary cbor
                ? Calls.decode(cbor.bytes())
                : call.struct("args");
    }
}
