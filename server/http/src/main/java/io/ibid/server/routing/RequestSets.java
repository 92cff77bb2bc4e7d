package io.ibid.server.routing;

import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.store.read.Published;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * The evaluation of a user's sets with which an HTTP request runs. A request may finish after its sets have grown, but
 * not after they have shrunk. Its methods may run queries, so the loop must not call them. Thread-safe.
 */
public interface RequestSets {

    /** Returns the full rights, whose rules name the sets as parameters. */
    Permissions permissions();

    FilledSets filled();

    /** Returns a 503 once a set has lost a value or cannot be evaluated, and until then null. */
    @Nullable
    Failure failure();

    /**
     * Checks the state on which a statement runs. That of a write may have a removal that is not published yet.
     *
     * @throws Rejection the {@link #failure}
     */
    void requireAt(Published state);

    /** Returns whether {@link #refreshed} would give other permissions, or would fail. */
    boolean isOutdated();

    /**
     * Evaluates the sets again.
     *
     * @throws Rejection 503 if that fails
     */
    RequestSets refreshed();
}
