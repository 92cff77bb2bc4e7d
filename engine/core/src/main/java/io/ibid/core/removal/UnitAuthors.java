package io.ibid.core.removal;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.removal.AuthorIndex.DeviceAuthor;
import io.ibid.core.removal.DeviceHistory.RecordedLogin;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.VersionSignature;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the users who have written the events of one unit. Confined to the holder of the write lock. */
final class UnitAuthors {
    /** How many authors may lie between two that one store has left in a document, because it gave their writes up. */
    private static final int SKIPPED_SUCCESSORS_MAX = 32;

    private final Published state;
    private final AuthorIndex index;
    /** By {@link Author#prefixOf}. */
    private final Map<Actor, Optional<DeviceAuthor>> authors = new TreeMap<>();

    private final Set<Actor> withDerivedSuccessors = new TreeSet<>();
    private final Map<PeerKey, KnownDevice> devices = new TreeMap<>();

    /** @param users by {@link VersionSignature#signerIdOf} */
    private record KnownDevice(DeviceHistory history, Map<Long, String> users) {}

    /**
     * The version of an accepted delta, and the signer that it names. The signature need not count, since that of a
     * removed user does not. Its sender then may write the document, and could forge the actors as well.
     */
    record SignerClaim(long signerId, VersionVector version) {
        boolean isBefore(SignerClaim other) {
            return version.isAtMost(other.version) && !version.equals(other.version);
        }
    }

    record AuthorLogin(PeerKey device, RecordedLogin login) {}

    UnitAuthors(Published state, AuthorIndex index) {
        this.state = state;
        this.index = index;
    }

    /**
     * Returns null if the author is unknown. The users of a device can switch offline, so the times of their logins decide
     * only if none of them has signed the event.
     */
    @Nullable
    AuthorLogin of(Dot event, VersionVector document, List<SignerClaim> claims) {
        DeviceAuthor author = find(event.actor());
        while (author == null && tryDeriveSuccessors(document)) {
            author = find(event.actor());
        }
        if (author == null) {
            return null;
        }
        KnownDevice device = devices.computeIfAbsent(author.device(), this::load);
        long deviceMs = HybridClock.milliseconds(event.hlc());
        String signer = firstSignerOf(event, device, claims);
        RecordedLogin signed = signer == null ? null : device.history.loginOf(signer, deviceMs);
        RecordedLogin login = signed == null ? device.history.authorAt(deviceMs) : signed;
        return login == null ? null : new AuthorLogin(author.device(), login);
    }

    private KnownDevice load(PeerKey device) {
        DeviceHistory history = LoginLedger.history(state, device);
        Map<Long, String> users = new TreeMap<>();
        history.logins().forEach(login -> users.put(VersionSignature.signerIdOf(device, login.user()), login.user()));
        return new KnownDevice(history, users);
    }

    /** Returns the device's user who has signed the earliest version with the event, which later users' versions repeat. */
    private static @Nullable String firstSignerOf(Dot event, KnownDevice device, List<SignerClaim> claims) {
        SignerClaim first = null;
        for (SignerClaim claim : claims) {
            if (device.users.containsKey(claim.signerId)
                    && claim.version.covers(event)
                    && (first == null || claim.isBefore(first))) {
                first = claim;
            }
        }
        return first == null ? null : device.users.get(first.signerId);
    }

    private @Nullable DeviceAuthor find(Actor actor) {
        return authors.computeIfAbsent(Author.prefixOf(actor), prefix -> Optional.ofNullable(index.find(actor)))
                .orElse(null);
    }

    /** A store writes a document under a further successor after each eviction. Returns whether any were derived. */
    private boolean tryDeriveSuccessors(VersionVector document) {
        boolean hasDerived = false;
        for (int i = 0; i < document.size(); i++) {
            DeviceAuthor known = find(document.actor(i));
            if (known != null && withDerivedSuccessors.add(known.author().name())) {
                Author next = known.author();
                for (int skipped = 0; skipped <= SKIPPED_SUCCESSORS_MAX; skipped++) {
                    next = next.successor();
                    authors.put(Author.prefixOf(next.name()), Optional.of(new DeviceAuthor(known.device(), next)));
                }
                hasDerived = true;
            }
        }
        return hasDerived;
    }
}
