package io.ibid.server.feed;

import io.ibid.core.value.Value;
import io.ibid.server.auth.ApiKeys;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tracks who owns the {@linkplain DestinationType#secretFields secret fields} of a stored configuration. A secret belongs to
 * the operator unless an administrator is known to have set it. Stateless.
 */
final class SinkSecrets {
    /** Names the secret fields that an administrator has set. */
    private static final String SET_BY_ADMIN = "setByAdmin";

    /** Holds the hash of the API key that has set the destination, unless the operator has. */
    static final String SET_BY_KEY = "destinationKey";

    /** Names the secret fields that a backup has left out. */
    private static final String WITHHELD = "withheld";

    /**
     * Holds the description of a configuration with withheld fields, because its type can no longer parse such a
     * configuration.
     */
    private static final String DESCRIPTION = "description";

    private SinkSecrets() {}

    /** Returns the value of {@link #SET_BY_KEY} for a destination that this caller sets. */
    static Value keyOf(Principal caller, ApiKeys keys) {
        return caller.role() == Role.OPERATOR ? Value.MISSING : Value.of(keys.hashOf(caller));
    }

    /** Returns a stored configuration without the fields that this class adds. */
    static Value.Struct plain(Value.Struct stored) {
        return select(
                        stored,
                        name -> !List.of(SET_BY_ADMIN, SET_BY_KEY, WITHHELD, DESCRIPTION)
                                .contains(name))
                .build();
    }

    /**
     * Returns the configuration to store. A secret that the request leaves out keeps its owner.
     *
     * @param before empty for a new sink
     */
    static Value.Struct withOwners(
            DestinationType type, Value.Struct configured, Value.Struct before, Value.Struct request, Role role) {
        List<String> byAdmin = type.secretFields().stream()
                .filter(new Fields(configured)::has)
                .filter(name -> new Fields(before).has(name) && request.indexOf(name) < 0
                        ? names(before, SET_BY_ADMIN).contains(name)
                        : role != Role.OPERATOR)
                .toList();
        return byAdmin.isEmpty()
                ? configured
                : select(configured, name -> true)
                        .put(SET_BY_ADMIN, list(byAdmin))
                        .build();
    }

    static Value.Struct withoutOperators(DestinationType type, Value.Struct stored) {
        List<String> withheld = type.secretFields().stream()
                .filter(name -> names(stored, WITHHELD).contains(name)
                        || (new Fields(stored).has(name)
                                && !names(stored, SET_BY_ADMIN).contains(name)))
                .toList();
        return withheld.isEmpty()
                ? stored
                : select(stored, name -> !withheld.contains(name))
                        .put(WITHHELD, list(withheld))
                        .put(DESCRIPTION, describe(type, stored))
                        .build();
    }

    static Value.Struct describe(DestinationType type, Value.Struct stored) {
        return stored.get(DESCRIPTION) instanceof Value.Struct description
                ? description
                : type.describe(new Fields(stored));
    }

    /**
     * Checks that a configuration will have all its secrets.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid} if a field is withheld, and the request does
     *     not set it
     */
    static void requireComplete(Value.Struct stored, Value.Struct request) {
        List<String> missing = names(stored, WITHHELD).stream()
                .filter(name -> request.indexOf(name) < 0)
                .toList();
        if (!missing.isEmpty()) {
            throw Fields.invalid("the sink lacks its \"" + String.join("\" and \"", missing)
                    + "\", because it was restored from an administrator's backup, which holds no secret of the operator;"
                    + " the operator must set that again with "
                    + (stored.get("type").equals(Value.of(ConnectorType.POSTGRES)) ? "connectors" : "feeds")
                    + " update");
        }
    }

    private static Value.Struct.Builder select(Value.Struct fields, Predicate<String> isKept) {
        Value.Struct.Builder kept = Value.Struct.builder();
        for (int i = 0; i < fields.size(); i++) {
            if (isKept.test(fields.name(i))) {
                kept.put(fields.name(i), fields.value(i));
            }
        }
        return kept;
    }

    private static List<String> names(Value.Struct stored, String field) {
        return stored.get(field) instanceof Value.Array(List<Value> names)
                ? names.stream().map(name -> ((Value.Text) name).value()).toList()
                : List.of();
    }

    private static Value list(List<String> names) {
        return new Value.Array(names.stream().<Value>map(Value::of).toList());
    }
}
