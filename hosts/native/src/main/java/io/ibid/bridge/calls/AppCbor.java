package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the CBOR of an app's values. An SDK writes keys as they come, so a number and a string, or a field and a
 * flattened map, can give one name two values. That is rejected, since one of them would be lost.
 */
public final class AppCbor {
    private AppCbor() {}

    /** @param root the path of the value in its request, such as {@code .args}, or an empty string */
    public static Value decode(byte[] cbor, ParseBudget budget, String root) {
        IdentityHashMap<Value, String> collisions = new IdentityHashMap<>(0);
        Value value = Cbor.decodeAny(cbor, budget, collisions::put);
        String below = collisions.isEmpty() ? null : pathOfFirst(collisions, value);
        if (below == null) {
            return value;
        }
        String path = (root + below).replaceFirst("^\\.", "");
        throw new IbidException(
                path.startsWith("args.") ? ErrorCode.QUERY_ARGUMENTS_INVALID : ErrorCode.VALIDATION,
                "The field `" + path + "` cannot be stored: two keys have this name, and their values differ");
    }

    private static @Nullable String pathOfFirst(IdentityHashMap<Value, String> collisions, Value value) {
        if (collisions.containsKey(value)) {
            return "." + collisions.get(value);
        }
        if (value instanceof Value.Struct struct) {
            for (int i = 0; i < struct.size(); i++) {
                String below = pathOfFirst(collisions, struct.value(i));
                if (below != null) {
                    return "." + struct.name(i) + below;
                }
            }
        } else if (value instanceof Value.Array(List<Value> elements)) {
            for (int i = 0; i < elements.size(); i++) {
                String below = pathOfFirst(collisions, elements.get(i));
                if (below != null) {
                    return "[" + i + "]" + below;
                }
            }
        }
        return null;
    }
}
