package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.Watches;
import io.ibid.serialization.DittoCborSerializable;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sync with other peers. A peer receives what its own subscriptions select, and sends what those of the others select; nothing moves
 * before {@link #start()}. Thread-safe.
 */
public final class DittoSync {
    private final OpenDatabase database;
    private final Stages stages;
    private final Transports transports;
    private final @Nullable DittoAuthenticator auth;
    private final DittoPresence presence;
    private final Arrivals arrivals;
    private final Set<DittoSyncSubscription> subscriptions = ConcurrentHashMap.newKeySet();

    DittoSync(
            OpenDatabase database,
            Stages stages,
            Transports transports,
            @Nullable DittoAuthenticator auth,
            DittoPresence presence,
            Watches watches) {
        this.database = database;
        this.stages = stages;
        this.transports = transports;
        this.auth = auth;
        this.presence = presence;
        this.arrivals = new Arrivals(database, watches);
    }

    /**
     * Listens and connects as the transport configuration says, after the statements that were given before. Does nothing when it is
     * active already.
     *
     * @throws DittoException {@code transport/listen-failed} when a configured port cannot be had, {@code transport/identity-required}
     *     for a listener that is not on a loopback address while peers share no key, {@code
     *     authentication/expiration-handler-missing} for an instance that connects to a server and cannot log in, {@code sdk/unsupported}
     *     for HTTP without the server's library; nothing is open then
     */
    public void start() throws DittoException {
        if (database.isClosed()) {
            throw Closed.error(database.databaseId());
        }
        if (isActive()) {
            return;
        }
        String server = auth == null ? null : auth.start();
        if (!database.isPartOfTransaction()) {
            stages.awaitSubmitted();
        }
        presence.starting();
        transports.start(server);
        if (auth != null) {
            auth.started();
        }
    }

    /** Goes over to the configuration that is in force now. */
    void transportConfigChanged() {
        transports.configured();
        if (isActive()) {
            transports.change(auth == null ? null : auth.server());
        }
    }

    /** Closes all connections and stops listening. Subscriptions stay, and the store goes on working. Idempotent. */
    public void stop() {
        if (auth != null) {
            auth.stopped();
        }
        transports.stop();
    }

    /** Whether it was started and not stopped since. */
    public boolean isActive() {
        return database.sync().isActive();
    }

    /**
     * Completes when a partner has everything durably up to a commit of this peer that it may have: "my write has arrived there". Waits as
     * long as that takes, also without a connection; {@code orTimeout} of its future ends it earlier.
     *
     * @param commitId of {@link DittoQueryResult#getCommitId}
     * @param peerKey of {@link DittoPeer#getPeerKey}
     * @return fails with {@code store/closed} only
     */
    public CompletionStage<Void> whenSynced(long commitId, String peerKey) {
        Objects.requireNonNull(peerKey, "peerKey");
        return arrivals.when(commitId, partner -> partner.get("_id").equals(Value.of(peerKey)));
    }

    /** {@link #whenSynced} for any server: "my write is in the cloud". */
    public CompletionStage<Void> whenSyncedToServer(long commitId) {
        return arrivals.when(commitId, partner -> partner.get("role").equals(Value.of("server")));
    }

    /** {@link #registerSubscription(String, Map)}. */
    public DittoSyncSubscription registerSubscription(String query) throws DittoException {
        return registerSubscription(query, (Map<String, ?>) null);
    }

    /** {@link #registerSubscription(String, Map)}. */
    public DittoSyncSubscription registerSubscription(
            String query, DittoCborSerializable.@Nullable Dictionary arguments) throws DittoException {
        return registerSubscription(query, (Map<String, ?>) arguments);
    }

    /**
     * Wants what {@code SELECT * FROM collection [WHERE condition]} selects, from all peers, until the subscription is closed. What has
     * arrived stays then.
     *
     * @param query may name values as {@code :name}; the same query may be subscribed to several times, each ends by itself
     * @param arguments the values by their names, as {@link DittoStore#executeRaw(String, Map)} takes them; null: none
     * @return ends it when closed; until then it goes on, over stops of sync too, whether or not anybody keeps this object
     * @throws DittoException {@code query/unsupported} for any other query and beyond the limits of subscriptions (4,094 different ones,
     *     1,000,000 bytes each, 4 MiB together), {@code query/invalid}, {@code query/parameter} and {@code
     *     query/arguments-invalid} as a statement has them, {@code store/closed}
     */
    public DittoSyncSubscription registerSubscription(String query, @Nullable Map<String, ?> arguments)
            throws DittoException {
        Objects.requireNonNull(query, "query");
        if (database.isClosed()) {
            throw Closed.error(database.databaseId());
        }
        try {
            Value.Struct values = PlainValues.arguments(arguments);
            DittoSyncSubscription subscription = new DittoSyncSubscription(
                    query, arguments == null ? null : values, database.subscribe(query, values), subscriptions::remove);
            subscriptions.add(subscription);
            return subscription;
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** The active subscriptions at this moment, in no order; an unmodifiable copy. */
    public Set<? extends DittoSyncSubscription> getSubscriptions() {
        return Set.copyOf(subscriptions);
    }

    Set<DittoSyncSubscription> liveSubscriptions() {
        return Collections.unmodifiableSet(subscriptions);
    }

    void closeAll() {
        arrivals.close();
        stop();
        subscriptions.forEach(DittoSyncSubscription::cancel);
    }
}
