package io.ibid.core.membership;

import io.ibid.core.auth.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * The newest token of a login, until a session has synced under it. Only peers that do not follow their sets need it: each change of
 * their credential ends their session, so constant changes would starve them. Thread-safe; a race can only cost an exchange.
 */
final class IssuedCredential {
    /** @param isRetry whether the token replaces one under which no session has synced */
    private record Issued(FilledSets sets, boolean isRetry) {}

    private volatile @Nullable Issued issued;

    void onIssued(FilledSets sets) {
        issued = new Issued(sets, issued != null);
    }

    @Nullable
    Permissions awaitingSync() {
        Issued token = issued;
        return token == null ? null : token.sets.permissions();
    }

    void onSynced(Permissions permissions) {
        if (permissions.equals(awaitingSync())) {
            issued = null;
        }
    }

    @Nullable
    FilledSets outpacedSets(Permissions permissions, @Nullable FilledSets present) {
        Issued token = issued;
        if (token == null || !token.sets.permissions().equals(permissions)) {
            return null;
        }
        return token.isRetry || (present != null && !isIntact(token, present)) ? token.sets : null;
    }

    boolean admits(Permissions permissions, FilledSets present) {
        Issued token = issued;
        return (token != null && permissions.equals(token.sets.permissions()) && isIntact(token, present))
                || permissions.equals(present.permissions());
    }

    private static boolean isIntact(Issued token, FilledSets present) {
        return token.sets.credentialMembers().minus(present.full().members()).isEmpty();
    }

    long bytesBeside(FilledSets counted) {
        Issued token = issued;
        return token == null ? 0 : Math.max(0, token.sets.memoryBytes() - counted.memoryBytes());
    }
}
