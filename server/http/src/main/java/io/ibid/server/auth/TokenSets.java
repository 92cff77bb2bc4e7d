package io.ibid.server.auth;

import static io.ibid.server.threshold.ServerThreshold.HTTP_COMMIT_WAIT_MS;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.read.Published;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import io.ibid.server.routing.RequestSets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The sets of a token, as they were when an HTTP request began to use them. */
final class TokenSets implements RequestSets {

    /** Why the request must end, and the commit that has shown it. */
    private record Loss(Failure failure, long commitId) {}

    private final OpenDatabase database;
    private final Memberships memberships;
    private final Grant login;
    private final FilledSets used;
    private final Membership membership;
    private final Permissions permissions;

    /** The last permissions that were found to include those of the request. */
    private volatile Permissions newest;

    /** It stays set if the value returns, since the request may have read a state in between. */
    private volatile @Nullable Loss loss;

    /** @throws Rejection 503 if a set cannot be evaluated */
    TokenSets(OpenDatabase database, Memberships memberships, PermissionsTemplate template, Grant login) {
        this.database = database;
        this.memberships = memberships;
        this.login = login;
        try {
            this.used = memberships.evaluate(template, login);
        } catch (SetsUnavailableException logged) {
            throw unavailable(Membership.UNAVAILABLE).rejection();
        }
        this.membership = memberships.of(template, login);
        this.newest = used.full();
        this.permissions = newest.heldBy(ReferenceTrust.holderOf(login, template.toValue()));
    }

    @Override
    public Permissions permissions() {
        return permissions;
    }

    @Override
    public FilledSets filled() {
        return used;
    }

    @Override
    public @Nullable Failure failure() {
        try {
            return database.read(state -> Optional.ofNullable(failureAt(state))).orElse(null);
        } catch (IbidException closed) {
            return unavailable(closed.getMessage());
        }
    }

    @Override
    public void requireAt(Published state) {
        Failure failure = failureAt(state);
        if (failure != null) {
            throw failure.rejection();
        }
    }

    private @Nullable Failure failureAt(Published state) {
        Loss known = loss;
        if (known != null) {
            return known.failure();
        }
        String problem = problemAt(state);
        if (problem == null) {
            return null;
        }
        Failure failure = unavailable(problem);
        loss = new Loss(failure, state.commitId());
        return failure;
    }

    private @Nullable String problemAt(Published state) {
        try {
            FilledSets present = membership.at(state);
            if (!present.full().equals(newest) && !present.includes(used)) {
                return "a membership of the user " + login.userId() + " has ended during the request";
            }
            newest = present.full();
            return null;
        } catch (SetsUnavailableException failure) {
            memberships.logFailure(login, failure);
            return Membership.UNAVAILABLE;
        }
    }

    @Override
    public boolean isOutdated() {
        return failure() != null || !newest.equals(permissions);
    }

    @Override
    public RequestSets refreshed() {
        Loss known = loss;
        if (known != null && !database.awaitCommit(known.commitId(), HTTP_COMMIT_WAIT_MS.value())) {
            throw known.failure().rejection();
        }
        return new TokenSets(database, memberships, membership.template(), login);
    }

    static Failure unavailable(@Nullable String problem) {
        return new Failure(503, "http/unavailable", problem + "; try again").with("Retry-After", "1");
    }
}
