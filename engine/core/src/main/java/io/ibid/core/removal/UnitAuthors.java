package io.ibid.core.removal;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.removal.AuthorIndex.DeviceAuthor;
import io.ibid.core.removal.DeviceHistory.RecordedLogin;
import io.ibid.core.store.read.Published;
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
    private final Map<PeerKey, DeviceHistory> devices = new TreeMap<>();

    record AuthorLogin(PeerKey device, RecordedLogin login) {}

    UnitAuthors(Published state, AuthorIndex index) {
        this.state = state;
        this.index = index;
    }

    /** Returns null if the author is unknown. */
    @Nullable
    AuthorLogin of(Dot event, VersionVector document) {
        DeviceAuthor author = find(event.actor());
        while (author == null && tryDeriveSuccessors(document)) {
            author = find(event.actor());
        }
        if (author == null) {
            return null;
        }
        RecordedLogin login = devices.computeIfAbsent(author.device(), device -> LoginLedger.history(state, device))
                .authorOf(event.hlc());
        return login == null ? null : new AuthorLogin(author.device(), login);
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
