package io.ibid;

import io.ibid.serialization.DittoCborSerializable;
import io.ibid.transports.DittoLinkProfile;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoStreamTransport;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The version 4 form of {@link DittoSync}: {@code ditto.sync}. */
public final class DittoBlockingSync {
    /** An unmodifiable view of the active subscriptions. */
    public final Set<DittoSyncSubscription> subscriptions;

    private final DittoSync sync;

    DittoBlockingSync(DittoSync sync) {
        this.sync = sync;
        this.subscriptions = sync.liveSubscriptions();
    }

    /** {@link DittoSync#start()}. */
    public void start() throws DittoException {
        sync.start();
    }

    /** {@link DittoSync#stop()}. */
    public void stop() {
        sync.stop();
    }

    /** {@link DittoSync#isActive()}. */
    public boolean isActive() {
        return sync.isActive();
    }

    /** {@link DittoSync#registerSubscription(String, Map)}. */
    public DittoSyncSubscription registerSubscription(String query) {
        return registerSubscription(query, (Map<String, ?>) null);
    }

    /** {@link DittoSync#registerSubscription(String, Map)}. */
    public DittoSyncSubscription registerSubscription(
            String query, DittoCborSerializable.@Nullable Dictionary arguments) {
        return registerSubscription(query, (Map<String, ?>) arguments);
    }

    /** {@link DittoSync#registerSubscription(String, Map)}. */
    public DittoSyncSubscription registerSubscription(String query, @Nullable Map<String, ?> arguments) {
        return sync.registerSubscription(query, arguments);
    }

    /** {@link DittoSync#registerSubscription(String, Map, DittoSyncSubscriptionOptions)}. */
    public DittoSyncSubscription registerSubscription(
            String query, @Nullable Map<String, ?> arguments, DittoSyncSubscriptionOptions options) {
        return sync.registerSubscription(query, arguments, options);
    }

    /** See {@link DittoSync#addTransport}. */
    public DittoAsyncCancellable addTransport(String name, DittoLinkProfile profile, DittoStreamTransport transport) {
        return sync.addTransport(name, profile, transport);
    }

    /** See {@link DittoSync#setRadio}. */
    public void setRadio(DittoRadio.@Nullable Driver driver) {
        sync.setRadio(driver);
    }
}
