package io.ibid.core.auth;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * What the response to a login states about its sets. A device with such a login follows them within its session with the
 * server.
 *
 * @param permissions the {@linkplain Permissions#parseWithSets rules that name the sets}, with the credential's values
 * @param truncated the sets that have more values than the credential holds
 * @param limited the sets that have more values than even the server keeps
 * @param skipping the sets that have skipped a value
 * @param evaluatedAtMs the server's wall time just before it evaluated the sets
 */
public record LoginSets(
        Permissions permissions,
        List<String> truncated,
        List<String> limited,
        List<String> skipping,
        long evaluatedAtMs) {

    public LoginSets {
        truncated = List.copyOf(truncated);
        limited = List.copyOf(limited);
        skipping = List.copyOf(skipping);
    }

    public LoginSets(Permissions permissions, List<String> truncated, long evaluatedAtMs) {
        this(permissions, truncated, List.of(), List.of(), evaluatedAtMs);
    }

    /** Returns the sets that have reached a limit. */
    public List<String> at(SetLimit limit) {
        return switch (limit) {
            case CREDENTIAL -> truncated;
            case ONLY_CREDENTIAL -> List.of();
            case SERVER -> limited;
            case SKIPPED -> skipping;
        };
    }

    /** Covers all that an exchange can change, except the time. */
    public MerkleSet.Hash hash() {
        ByteWriter content = new ByteWriter();
        permissions.members().hash().write(content);
        for (List<String> names : List.of(truncated, limited, skipping)) {
            content.varint(names.size());
            names.forEach(content::text);
        }
        return MerkleSet.Hash.of(content);
    }

    /** @throws io.ibid.core.error.IbidException if {@link #toValue} did not return the value */
    public static LoginSets ofValue(Value value) {
        if (value instanceof Value.Struct fields
                && fields.get("rules") instanceof Value.Struct rules
                && fields.get("evaluatedAt") instanceof Value.Int(long atMs)) {
            return new LoginSets(
                    Permissions.parseWithSets(rules).withMembers(SetMembers.ofValue(fields.get("values"))),
                    names(fields, "truncated"),
                    names(fields, "limited"),
                    names(fields, "skipping"),
                    atMs);
        }
        throw new MalformedException("the sets of a login must have rules, values and evaluatedAt");
    }

    private static List<String> names(Value.Struct fields, String field) {
        if (fields.get(field) instanceof Value.Array(List<Value> names)
                && names.stream().allMatch(Value.Text.class::isInstance)) {
            return names.stream().map(name -> ((Value.Text) name).value()).toList();
        }
        throw new MalformedException("the sets of a login must have a list of names in " + field);
    }

    private static Value array(List<String> names) {
        return new Value.Array(names.stream().<Value>map(Value::of).toList());
    }

    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("rules", permissions.toValue())
                .put("values", permissions.members().toValue())
                .put("truncated", array(truncated))
                .put("limited", array(limited))
                .put("skipping", array(skipping))
                .put("evaluatedAt", Value.of(evaluatedAtMs))
                .build();
    }
}
