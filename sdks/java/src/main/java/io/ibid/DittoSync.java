package io.ibid;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import io.ibid.peer.app.HostedSync;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.Preloading;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.PublicRadio;
import io.ibid.peer.sdk.Sandbox;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.transport.stream.CustomTransport;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoLinkProfile;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoStreamTransport;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Controls sync with other peers. A peer receives the documents that its own subscriptions select, and sends those that
 * the other peers' subscriptions select. Nothing is transferred before {@link #start()}. Thread-safe.
 */
public final class DittoSync {
    private final OpenDatabase database;
    private final Stages stages;
    private final HostedSync hosted;
    private final @Nullable DittoAuthenticator auth;
    private final Arrivals arrivals;
    private final Sandbox sandbox;
    private final Set<DittoSyncSubscription> subscriptions = ConcurrentHashMap.newKeySet();

    DittoSync(OpenDatabase database, Stages stages, HostedSync hosted, @Nullable DittoAuthenticator auth) {
        this.database = database;
        this.stages = stages;
        this.hosted = hosted;
        this.sandbox = Sandbox.of(database.directory());
        this.auth = auth;
        this.arrivals = new Arrivals(database, stages);
    }

    /**
     * Starts listening and connecting according to the transport configuration, after the statements that were already
     * submitted. Does nothing if sync is active. If this method throws, no listener or connection is left open.
     *
     * @throws DittoException {@code transport/listen-failed} if a configured port cannot be bound;
     *     {@code transport/identity-required} for a listener on a non-loopback address without a shared key or a
     *     server; {@code authentication/expiration-handler-missing} if the instance connects to a server and has no way
     *     to log in; {@code sdk/unsupported} for HTTP without the server library
     */
    public void start() throws DittoException {
        if (database.isClosed()) {
            throw Closed.error(database.databaseId());
        }
        if (isActive()) {
            return;
        }
        if (sandbox.whyOffline() != null) {
            SdkLog.LOG.warn("Sync does not start: {}", sandbox.whyOffline());
            return;
        }
        boolean hasHandler = auth != null && auth.getExpirationHandler() != null;
        boolean lacksHandler = auth != null && !hasHandler;
        try {
            if (!lacksHandler && !database.isPartOfTransaction()) { // a start that must fail does not wait
                stages.statements().awaitEarlier();
            }
            if (!hosted.tryStart(hasHandler)) {
                throw Closed.error(database.databaseId());
            }
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /**
     * Adds a transport of the application's own. It is used while sync is active, beside those of the transport
     * configuration, until the returned handle is cancelled.
     *
     * @param name up to 64 letters, digits, dots, hyphens and underscores; logs and system collections show the address
     *     {@code stream:NAME}
     * @throws DittoException {@code transport/identity-required} if the instance has neither a shared key nor a server;
     *     {@code validation/invalid} if the name is malformed or taken; {@code store/closed}
     */
    public DittoAsyncCancellable addTransport(String name, DittoLinkProfile profile, DittoStreamTransport transport)
            throws DittoException {
        Objects.requireNonNull(transport, "transport");
        try {
            CustomTransport custom = new CustomTransport(name, LinkProfile.valueOf(profile.name()), () -> {
                DittoByteStream stream = transport.open();
                return new ByteStream(stream.input(), stream.output());
            });
            database.sync().addTransport(custom);
            return () -> MainThread.runOff(() -> database.sync().removeTransport(custom));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /**
     * Gives this instance its own Bluetooth driver, such as a simulated one. It is used while sync is active,
     * {@code bluetoothLe} is enabled, and the instance has a shared key or a login. A radio that is open is replaced at
     * once.
     *
     * @param driver null returns to the platform's driver
     * @throws DittoException {@code store/closed}
     */
    public void setRadio(DittoRadio.@Nullable Driver driver) throws DittoException {
        if (database.isClosed()) {
            throw Closed.error(database.databaseId());
        }
        MainThread.runOff(() -> database.sync().setRadio(driver == null ? null : PublicRadio.adapt(driver)));
    }

    /**
     * Closes all connections and stops listening. Subscriptions stay registered, and the store keeps working.
     * Idempotent.
     */
    public void stop() {
        hosted.stop();
    }

    /** Returns whether sync was started and has not been stopped since. */
    public boolean isActive() {
        return hosted.isSyncActive();
    }

    /**
     * Completes when a remote peer has durably stored all changes that it is allowed to receive, up to the given local
     * commit. There is no timeout, and the stage keeps waiting without a connection; use {@code orTimeout} on its
     * future to limit the wait.
     *
     * @param commitId from {@link DittoQueryResult#getCommitId}
     * @param peerKey from {@link DittoPeer#getPeerKey}
     * @return a stage that fails with {@code sync/undelivered} if work up to the commit is refused, or if the
     *     commit's own work is lost or given up; and with {@code store/closed}
     */
    public CompletionStage<Void> whenSynced(long commitId, String peerKey) {
        Objects.requireNonNull(peerKey, "peerKey");
        return arrivals.when(commitId, peerKey);
    }

    /**
     * {@link #whenSynced} for any server: completes when a server has the commit, and the data of the attachments
     * that the commit added.
     */
    public CompletionStage<Void> whenSyncedToServer(long commitId) {
        return arrivals.when(commitId, null);
    }

    /**
     * Completes when all subscriptions are complete: this device then has all that they select of what its remote peers
     * had at connection. The stage keeps waiting without a connection; use {@code orTimeout} on its future to limit the
     * wait.
     *
     * @return a stage that fails only with {@code store/closed}
     */
    public CompletionStage<Void> whenSubscriptionsComplete() {
        return arrivals.whenSubscriptionsComplete();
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
     * Subscribes to the documents that {@code SELECT * FROM collection [WHERE condition]} selects, from all peers.
     * Closing the subscription keeps the documents already received.
     *
     * @param query DQL, with {@code :name} in place of values. A query may be registered several times; each
     *     subscription is closed separately
     * @param arguments the values by parameter name, as for {@link DittoStore#executeRaw(String, Map)}; null for none
     * @return the subscription, which stays active until it is closed, even if sync is stopped or the application keeps
     *     no reference to it
     * @throws DittoException {@code query/unsupported} for any other form of query, or beyond the subscription limits
     *     (4,094 distinct subscriptions, 1,000,000 bytes each, 4 MiB in total); {@code query/invalid},
     *     {@code query/parameter} or {@code query/arguments-invalid} as for a statement; {@code store/closed}
     */
    public DittoSyncSubscription registerSubscription(String query, @Nullable Map<String, ?> arguments)
            throws DittoException {
        return registerSubscription(query, arguments, new DittoSyncSubscriptionOptions());
    }

    /**
     * As {@link #registerSubscription(String, Map)}, with a {@linkplain DittoSyncSubscriptionPriority priority}. A query
     * that is registered several times has the most urgent of its priorities.
     */
    public DittoSyncSubscription registerSubscription(
            String query, @Nullable Map<String, ?> arguments, DittoSyncSubscriptionOptions options)
            throws DittoException {
        Objects.requireNonNull(query, "query");
        Priority priority = Priority.valueOf(
                Objects.requireNonNull(options, "options").getPriority().name());
        if (database.isClosed()) {
            throw Closed.error(database.databaseId());
        }
        Preloading.startForSync();
        try {
            Value.Struct values = PlainValues.arguments(arguments);
            DittoSyncSubscription subscription = new DittoSyncSubscription(
                    query,
                    arguments == null ? null : values,
                    database.subscribe(query, values, priority),
                    subscriptions::remove);
            subscriptions.add(subscription);
            return subscription;
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** Returns an unmodifiable copy of the set of active subscriptions. */
    public Set<? extends DittoSyncSubscription> getSubscriptions() {
        return Set.copyOf(subscriptions);
    }

    Set<DittoSyncSubscription> liveSubscriptions() {
        return Collections.unmodifiableSet(subscriptions);
    }

    void closeAll() {
        arrivals.close();
        hosted.close();
        subscriptions.forEach(DittoSyncSubscription::cancel);
    }
}
