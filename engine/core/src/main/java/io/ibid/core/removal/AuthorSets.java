package io.ibid.core.removal;

import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.removal.DeviceHistory.RecordedLogin;
import io.ibid.core.store.decision.Head;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sets of one unit's authors, who need not have a session. Confined to the holder of the write lock. */
final class AuthorSets {
    private final Map<RecordedLogin, Membership> byLogin = new LinkedHashMap<>();
    private final Head head;
    private final Membership.Lookup memberships;

    AuthorSets(Head head, Membership.Lookup memberships) {
        this.head = head;
        this.memberships = memberships;
    }

    /** Returns null if the login has no sets. Evaluates nothing. */
    @Nullable
    Membership membership(RecordedLogin login) {
        Membership known = byLogin.get(login);
        PermissionsTemplate template = known == null ? LoginLedger.template(head.newest(), login) : null;
        if (template != null) {
            known = memberships.ofLogin(template, login.user(), login.lastMs(), head::wallMs);
            byLogin.put(login, known);
        }
        return known;
    }

    /** Returns the sets at the head, for a login that has a {@link #membership}. */
    FilledSets atHead(RecordedLogin login) {
        return Objects.requireNonNull(membership(login)).at(head.newest());
    }

    boolean readsField(RecordedLogin login, String collection, String name) {
        return Objects.requireNonNull(membership(login)).template().readsField(collection, name);
    }
}
