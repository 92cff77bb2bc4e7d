package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.SetValues;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the sets and rules of one login come to in one snapshot. */
sealed interface EvaluatedRights {
    /** Returns the permissions as the provider has written them, with any sets and placeholders. */
    Value.Struct source();

    /**
     * @param permissions those of the credential
     * @param evaluation null if the login has no sets
     */
    record Filled(
            Value.Struct source,
            Permissions permissions,
            @Nullable FilledSets evaluation) implements EvaluatedRights {
        Permissions full() {
            return evaluation == null ? permissions : evaluation.full();
        }

        List<SetValues> sets() {
            return evaluation == null ? List.of() : evaluation.sets();
        }
    }

    record Failed(Value.Struct source, String cause) implements EvaluatedRights {}

    static EvaluatedRights of(Permissions permissions) {
        return new Filled(permissions.toValue(), permissions, null);
    }

    static EvaluatedRights of(Membership membership, Published snapshot) {
        Value.Struct source = membership.template().source();
        try {
            FilledSets filled = membership.at(snapshot);
            return new Filled(source, filled.permissions(), filled);
        } catch (SetsUnavailableException failure) {
            // The further lines of a query's error repeat the query.
            return new Failed(source, String.valueOf(failure.getMessage()).split("\n", 2)[0]);
        }
    }

    /**
     * Returns the lists of rules by collection.
     *
     * @param access {@code read} or {@code write}
     */
    static Value.Struct rulesOf(Value.Struct permissions, String access) {
        return permissions.get(access) instanceof Value.Struct half
                        && half.get("queriesByCollection") instanceof Value.Struct rules
                ? rules
                : Value.Struct.EMPTY;
    }
}
