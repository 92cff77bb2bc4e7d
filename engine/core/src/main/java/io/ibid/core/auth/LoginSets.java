package io.ibid.core.auth;

import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * What the response to a login states about its sets. A device with such a login follows them within its session with the
 * server.
 *
 * @param permissions the {@linkplain Permissions#parseWithSets rules that name the sets}, with the credential's values
 * @param truncated the sets that have more values than the credential holds
 * @param evaluatedAtMs the server's wall time just before it evaluated the sets
 */
public record LoginSets(Permissions permissions, List<String> truncated, long evaluatedAtMs) {

    public LoginSets {
        truncated = List.copyOf(truncated);
    }

    /** @throws io.ibid.core.error.IbidException if {@link #toValue} did not return the value */
    public static LoginSets ofValue(Value value) {
        if (value instanceof Value.Struct fields
                && fields.get("rules") instanceof Value.Struct rules
                && fields.get("truncated") instanceof Value.Array(List<Value> names)
                && names.stream().allMatch(Value.Text.class::isInstance)
                && fields.get("evaluatedAt") instanceof Value.Int(long atMs)) {
            return new LoginSets(
                    Permissions.parseWithSets(rules).withMembers(SetMembers.ofValue(fields.get("values"))),
                    names.stream().map(name -> ((Value.Text) name).value()).toList(),
                    atMs);
        }
        throw new MalformedException("the sets of a login must have rules, values, truncated and evaluatedAt");
    }

    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("rules", permissions.toValue())
                .put("values", permissions.members().toValue())
                .put(
                        "truncated",
                        new Value.Array(truncated.stream().<Value>map(Value::of).toList()))
                .put("evaluatedAt", Value.of(evaluatedAtMs))
                .build();
    }
}
