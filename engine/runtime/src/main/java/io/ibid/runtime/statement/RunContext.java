package io.ibid.runtime.statement;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.SubscriptionMatcher;
import io.ibid.core.query.data.LoginCheckedTarget;
import io.ibid.core.query.data.PeerContext;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Target;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The caller, the login and the subscriptions under which one statement runs. Confined to that run. */
final class RunContext implements PeerContext {
    private final Database database;
    private final boolean isServer;
    private final ExecuteOptions how;
    private final Login login;
    private final ParameterValues values;

    /** Whether {@code logged_out_writes} forbids all synced writes. */
    private final boolean isLockedOut;

    private final Permissions permissions;
    /** The subscriptions by collection, each as they were at their first use. */
    private final Map<String, SubscriptionMatcher> subscriptions = new TreeMap<>();

    RunContext(Database database, boolean isServer, ExecuteOptions how) {
        this.database = database;
        this.isServer = isServer;
        this.how = how;
        this.login = database.sync().access().login();
        this.values = database.parameters().current();
        // A logout or a login may race with these reads, and the unrestricted rights in between must never count.
        boolean wasLoggedOut = database.isLoggedOut();
        Permissions own = database.sync().access().ownPermissions();
        this.isLockedOut = (wasLoggedOut || database.isLoggedOut())
                && values.get(Catalogue.LOGGED_OUT_WRITES).equals("FAIL");
        this.permissions = isLockedOut ? Permissions.NONE : own;
    }

    /** Returns a target that applies {@code logged_out_writes}, and {@code forbidden_writes} to what other peers would refuse. */
    Target checked(Target target) {
        if (isServer || permissions.writesEverything()) {
            return target;
        }
        return isLockedOut
                ? new LoginCheckedTarget(
                        target,
                        this::loginMayWrite,
                        object -> "nobody is logged in, and logged_out_writes is 'FAIL'. Log in first",
                        /* fails= */ true)
                : new LoginCheckedTarget(
                        target,
                        this::loginMayWrite,
                        object -> "the login's write permissions do not cover " + object,
                        values.get(Catalogue.FORBIDDEN_WRITES).equals("FAIL"));
    }

    private boolean loginMayWrite(String collection, DocumentId id) {
        return isServer
                || permissions.mayWrite(collection, id)
                || !DocumentKey.isOfUsers(collection)
                || isLocal(collection);
    }

    private boolean isLocal(String collection) {
        return values.get(Catalogue.USER_COLLECTION_SYNC_SCOPES).of(collection) == SyncScope.LOCAL_PEER_ONLY;
    }

    @Override
    public boolean mayWrite(String collection, DocumentId id) {
        return how.caller() != Caller.HTTP_READONLY
                && how.permissions().mayWrite(collection, id)
                && loginMayWrite(collection, id);
    }

    /**
     * Rejects a mutation that calls {@code subscribed} too early. Subscriptions are not stored, so an application that
     * evicts before it has registered them would remove everything.
     */
    void requireSubscriptions() {
        if (!isServer && !database.sync().subscriptions().hasEverAdmitted()) {
            throw new IbidException(
                    ErrorCode.QUERY_EXECUTION,
                    "Cannot change documents by subscribed(): no subscription has been registered since the database was"
                            + " opened, so it is false for every document. Register the subscriptions first");
        }
    }

    /** A server wants every document. So does a local collection, since no peer could bring one back. */
    @Override
    public boolean isSubscribed(String collection, Row row) {
        return isServer
                || isLocal(collection)
                || subscriptions.computeIfAbsent(collection, this::matcherOf).matches(row);
    }

    private SubscriptionMatcher matcherOf(String collection) {
        return new SubscriptionMatcher(database.sync().subscriptions().admitted(collection));
    }

    @Override
    public boolean subscribesTo(String collection) {
        return !database.sync().subscriptions().admitted(collection).isEmpty();
    }

    /** A collection that does not sync, such as one of a server without an upstream, is whole by definition. */
    @Override
    public boolean holdsAll(String collection) {
        return isLocal(collection)
                || !database.sync().deliveries().isExpected(collection)
                || (permissions.mayReadAll(collection)
                        && database.sync().subscriptions().admitted(collection).stream()
                                .anyMatch(query -> query.isUnfiltered()
                                        && database.sync().status().hasBackfilled(query)));
    }

    @Override
    public boolean isApplication() {
        return how.caller() == Caller.SDK;
    }

    @Override
    public @Nullable String userId() {
        return login.userId();
    }
}
