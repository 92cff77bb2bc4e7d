package io.ibid.core.membership;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sets of one login. It remembers its last evaluation, and repeats that only if a changed document affects it.
 * Thread-safe.
 */
public final class Membership {
    /** The text of the ERROR that ends a session whose sets differ from its token's. */
    public static final String CHANGED = "the memberships of the user have changed; log in again";

    /** What a client learns of a set that fails. The cause may quote a document that the client may not read. */
    public static final String UNAVAILABLE = "the server cannot evaluate the sets of the permissions; see its log";

    /** Finds the sets of a remote peer's login. */
    @FunctionalInterface
    public interface Lookup {
        /**
         * Called on the loop for each verified credential, so it must not evaluate the sets.
         *
         * @return null if the login has no sets
         * @throws IbidException with the reason, if the credential is rejected
         */
        @Nullable
        Membership find(PeerKey device, Grant grant, byte[] credential);
    }

    /** Sets, and a state that is known to have them. */
    record Verified(FilledSets sets, Published.Position position) {}

    /** @param isRetry whether the token replaces one under which no session has synced */
    private record Issued(FilledSets sets, boolean isRetry) {}

    private final PermissionsTemplate template;
    private final Value.Struct arguments;

    /** Every value is true for its own position, so a race between two threads can only cost time. */
    private volatile @Nullable Verified newest;

    /** The sets of the newest token, until a session has synced under them. A race can only cost an exchange. */
    private volatile @Nullable Issued issued;

    /** @param nowMs the time of the login */
    public Membership(PermissionsTemplate template, String user, long nowMs) {
        this(template, user, nowMs, () -> nowMs);
    }

    /** @param wallMs the server's wall clock, which any thread may read */
    public Membership(PermissionsTemplate template, String user, long loginMs, LongSupplier wallMs) {
        this.template = template;
        this.arguments = SetDefinition.arguments(user, loginMs);
    }

    public PermissionsTemplate template() {
        return template;
    }

    /**
     * Returns the sets in any state of any store, including the head under the write lock. It may run queries, so the
     * loop calls it only within the budget of {@link NarrowingWatches}.
     *
     * @throws SetsUnavailableException if a set cannot be evaluated
     */
    public FilledSets at(Published snapshot) {
        try {
            Verified known = newest;
            FilledSets sets = known != null && holds(known, snapshot)
                    ? known.sets
                    : new FilledSets(template, arguments, snapshot);
            remember(new Verified(sets, snapshot.position()));
            return sets;
        } catch (SetsUnavailableException named) {
            throw named;
        } catch (IbidException failure) {
            throw new SetsUnavailableException("the sets", failure);
        }
    }

    /** Records the sets of a new token. It may then sync once although they change, so that changes cannot starve a device. */
    public void onIssued(FilledSets sets) {
        issued = new Issued(sets, issued != null);
    }

    /** Returns the permissions of the newest token; null once a session has synced under them. */
    public @Nullable Permissions awaitingSync() {
        Issued token = issued;
        return token == null ? null : token.sets.permissions();
    }

    public boolean awaitsSync(Permissions permissions) {
        return permissions.equals(awaitingSync());
    }

    /** Estimates the heap size of the newest token's sets, unless they are the given ones. */
    public long issuedBytesBeside(FilledSets counted) {
        Issued token = issued;
        return token == null || token.sets.equals(counted) ? 0 : token.sets.memoryBytes();
    }

    public void onSynced(Permissions permissions) {
        if (awaitsSync(permissions)) {
            issued = null;
        }
    }

    /**
     * Returns the sets of the token with these permissions if changes outpace its device: the token before it never
     * synced, or it has lost a value already. Otherwise returns null.
     */
    public @Nullable FilledSets outpacedSets(Permissions permissions) {
        Issued token = issued;
        Verified known = newest;
        if (token == null || !token.sets.permissions().equals(permissions)) {
            return null;
        }
        return token.isRetry || (known != null && !known.sets.includes(token.sets)) ? token.sets : null;
    }

    /** Returns whether a session may use all of these permissions under the present sets. */
    public boolean admits(Permissions permissions, FilledSets present) {
        Issued token = issued;
        return permissions.equals(present.permissions())
                || (token != null && permissions.equals(token.sets.permissions()) && present.includes(token.sets));
    }

    /** Reads about as many changes as a new evaluation would read documents, at most. */
    private static boolean holds(Verified known, Published snapshot) {
        Published.Position from = known.position.isAfter(snapshot.position()) ? known.sets.position() : known.position;
        return known.sets.holdAt(snapshot, from, known.sets.documentsRead());
    }

    void remember(Verified verified) {
        Verified known = newest;
        if (known == null || !known.position.isAfter(verified.position)) {
            newest = verified;
        }
    }
}
