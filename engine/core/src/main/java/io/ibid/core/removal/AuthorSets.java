package io.ibid.core.removal;

import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.removal.DeviceHistory.RecordedLogin;
import io.ibid.core.store.decision.Head;
import io.ibid.core.threshold.StoreThreshold;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Caches the sets of the most recent authors, who need not have a session. Guarded by the write lock. */
final class AuthorSets {
    private static final int TEMPLATE_BYTES = 16 << 10;

    private record Cached(Membership membership, long bytes) {}

    /** The least recently used come first. */
    private final Map<RecordedLogin, Cached> cached = new LinkedHashMap<>();

    private final Head head;
    private long bytes;

    private AuthorSets(Head head) {
        this.head = head;
    }

    static AuthorSets of(Head head) {
        return head.cache(AuthorSets.class, () -> new AuthorSets(head));
    }

    /** Returns null if the login has no sets. Evaluates nothing. */
    @Nullable
    Membership membership(RecordedLogin login) {
        Cached known = cached.get(login);
        if (known == null) {
            PermissionsTemplate template = LoginLedger.template(head.newest(), login);
            if (template == null) {
                return null;
            }
            known = new Cached(new Membership(template, login.user(), login.lastMs(), head::wallMs), TEMPLATE_BYTES);
        }
        keep(login, known);
        return known.membership;
    }

    /** Returns the sets at the head, for a login that has a {@link #membership}. */
    FilledSets atHead(RecordedLogin login) {
        Membership membership = Objects.requireNonNull(membership(login));
        FilledSets sets = membership.at(head.newest());
        keep(login, new Cached(membership, TEMPLATE_BYTES + sets.memoryBytes()));
        return sets;
    }

    private void keep(RecordedLogin login, Cached entry) {
        drop(login);
        while (!cached.isEmpty() && StoreThreshold.AUTHOR_SETS_BYTES.isExceededBy(bytes + entry.bytes)) {
            drop(cached.keySet().iterator().next());
        }
        cached.put(login, entry);
        bytes += entry.bytes;
    }

    private void drop(RecordedLogin login) {
        Cached dropped = cached.remove(login);
        bytes -= dropped == null ? 0 : dropped.bytes;
    }
}
