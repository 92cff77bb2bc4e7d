package io.ibid.core.membership;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sets of one login. It remembers them for a few recent states, and derives those of another state from the changes.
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

        /** Returns whether the logins with sets are held after a restore, which may have lost removals. Any thread. */
        default boolean holdsLoginsWithSets() {
            return false;
        }

        /** Returns the sets of a login that need not have a session. A server shares them with its sessions. Any thread. */
        default Membership ofLogin(PermissionsTemplate template, String user, long loginMs, LongSupplier wallMs) {
            return new Membership(template, user, loginMs, wallMs);
        }
    }

    /** The head, the published state and the snapshots of requests are a few commits apart. */
    private static final int RECENT_STATES = 8;

    /** The steps in which {@code clock()} moves. The coarse one and the watcher's tick stay below a minute together. */
    private static final long FINE_CLOCK_MS = 1_000;

    private static final long COARSE_CLOCK_MS = 30_000;

    /** Sets, and a state that is known to have them. */
    private record Verified(FilledSets sets, Published.Position position) {}

    private final PermissionsTemplate template;
    private final Value.Struct arguments;
    private final LongSupplier wallMs;
    private final IssuedCredential issued = new IssuedCredential();

    /** The latest result comes first. Each is true for its own position, so a race between two threads can only cost time. */
    private volatile List<Verified> recent = List.of();

    /** The state that a watch has reached, which no number of later heads displaces. */
    private volatile @Nullable Verified followed;

    /** The sets of another login of the user, from which the first evaluation starts. */
    private volatile @Nullable Verified inherited;

    /** The value of {@code clock()}, which all states share. */
    private volatile long clockMs;

    private volatile Consumer<FilledSets> onChanged = sets -> {};

    /** Creates the sets of a login for which the time stands still. */
    public Membership(PermissionsTemplate template, String user, long nowMs) {
        this(template, user, nowMs, () -> nowMs);
    }

    /** @param wallMs the server's wall clock, which any thread may read */
    public Membership(PermissionsTemplate template, String user, long loginMs, LongSupplier wallMs) {
        this.template = template;
        this.arguments = SetDefinition.arguments(user, loginMs);
        this.wallMs = wallMs;
    }

    public PermissionsTemplate template() {
        return template;
    }

    /**
     * Starts from the sets of another login with the same user and template. The two then share memory, the values keep their
     * seniority, and only the queries that read {@code :now} run again.
     */
    public void inheritFrom(Membership other) {
        Verified published = other.followed;
        inherited = published == null ? other.inherited : published;
    }

    /** Like {@link #at}, for a published state. No number of later heads displaces the result. */
    public FilledSets atPublished(Published snapshot) {
        FilledSets sets = at(snapshot);
        onFollowed(sets, snapshot.position());
        return sets;
    }

    /** Sets the listener for each new result. It runs on any thread, also on the loop and under the write lock. */
    public void whenChanged(Consumer<FilledSets> listener) {
        onChanged = listener;
    }

    /**
     * Returns the sets at the present time in any state of any store, including the head under the write lock. It may run
     * queries, so the loop uses a {@link SetWatch} instead.
     *
     * @throws SetsUnavailableException if a set cannot be evaluated
     */
    public FilledSets at(Published snapshot) {
        return derive(baseFor(snapshot.position()), snapshot, SetBudget.unlimited());
    }

    /** Like {@link #at}, but returns null for a first evaluation, and if the budget does not suffice. */
    @Nullable
    FilledSets tryAt(Published snapshot, SetBudget budget) {
        Verified base = baseFor(snapshot.position());
        try {
            return base == null ? null : derive(base, snapshot, budget);
        } catch (SetBudget.ExhaustedException tooLong) {
            return null;
        }
    }

    private FilledSets derive(@Nullable Verified base, Published snapshot, SetBudget budget) {
        FilledSets sets;
        try {
            long nowMs = advanceClock(base);
            sets = base == null
                    ? evaluateFirst(snapshot, nowMs, budget)
                    : base.sets.advance(base.position, snapshot, nowMs, budget);
        } catch (SetsUnavailableException named) {
            throw named;
        } catch (IbidException failure) {
            throw new SetsUnavailableException("the sets", failure);
        }
        remember(
                new Verified(sets, snapshot.position()),
                budget.spent() > sets.documentsRead() / 2 + SyncThreshold.SET_LOOP_STEPS.value());
        if (base == null || !base.sets.equals(sets)) {
            onChanged.accept(sets);
        }
        return sets;
    }

    private FilledSets evaluateFirst(Published snapshot, long nowMs, SetBudget budget) {
        Verified other = inherited;
        inherited = null;
        return other != null && isBetter(other, null, snapshot.position())
                ? other.sets.advanceToLogin(arguments, other.position, snapshot, nowMs, budget)
                : FilledSets.evaluate(template, arguments, snapshot, nowMs, budget);
    }

    private long advanceClock(@Nullable Verified base) {
        long nowMs = wallMs.getAsLong();
        long elapsedMs = Math.abs(nowMs - clockMs);
        if (base == null
                || elapsedMs >= COARSE_CLOCK_MS
                || (elapsedMs >= FINE_CLOCK_MS
                        && !SyncThreshold.SET_POLLED_DOCUMENTS.isExceededBy(base.sets.polledDocuments()))) {
            clockMs = nowMs;
        }
        return clockMs;
    }

    /** Returns the newest known state that is not after the wanted one. */
    private @Nullable Verified baseFor(Published.Position wanted) {
        Verified best = null;
        for (Verified known : recent) {
            best = isBetter(known, best, wanted) ? known : best;
        }
        Verified watched = followed;
        return watched != null && isBetter(watched, best, wanted) ? watched : best;
    }

    private static boolean isBetter(Verified known, @Nullable Verified best, Published.Position wanted) {
        return (wanted.equals(known.position) || wanted.isAfter(known.position))
                && (best == null || known.position.isAfter(best.position));
    }

    /** @param isRebuilt whether the result shares little memory with the others, so that only one of those stays */
    private void remember(Verified result, boolean isRebuilt) {
        List<Verified> kept = new ArrayList<>(List.of(result));
        for (Verified known : recent) {
            if (kept.size() < (isRebuilt ? 2 : RECENT_STATES) && !known.position.equals(result.position)) {
                kept.add(known);
            }
        }
        recent = kept;
    }

    void onFollowed(FilledSets sets, Published.Position position) {
        Verified known = followed;
        if (known == null || (!known.position.equals(position) && !known.position.isAfter(position))) {
            followed = new Verified(sets, position);
        }
    }

    // ---- peers that have only their credential

    /** Records the sets of a new token. It may then sync once although they change, so that changes cannot starve a device. */
    public void onIssued(FilledSets sets) {
        issued.onIssued(sets);
    }

    /** Returns the permissions of the newest token; null once a session has synced under them. */
    public @Nullable Permissions awaitingSync() {
        return issued.awaitingSync();
    }

    public boolean awaitsSync(Permissions permissions) {
        return permissions.equals(awaitingSync());
    }

    /** Estimates the heap size of the newest token's sets, beyond what they share with the given ones. */
    public long issuedBytesBeside(FilledSets counted) {
        return issued.bytesBeside(counted);
    }

    public void onSynced(Permissions permissions) {
        issued.onSynced(permissions);
    }

    /**
     * Returns the sets of the token with these permissions if changes outpace its device: the token before it never
     * synced, or it has lost a value already. Otherwise returns null.
     */
    public @Nullable FilledSets outpacedSets(Permissions permissions) {
        List<Verified> known = recent;
        return issued.outpacedSets(permissions, known.isEmpty() ? null : known.getFirst().sets);
    }

    /** Returns whether a session may use all of these permissions under the present sets. */
    public boolean admits(Permissions permissions, FilledSets present) {
        return issued.admits(permissions, present);
    }
}
