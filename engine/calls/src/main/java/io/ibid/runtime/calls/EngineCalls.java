package io.ibid.runtime.calls;

import io.ibid.runtime.Engine;
import io.ibid.runtime.device.Device;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.sync.SyncLifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Registers the calls that every host has, and ends them when the database closes. Loop only. */
public final class EngineCalls {
    private final Calls calls;
    private final Device device;
    private final SetterOrder order;
    private final StoreCalls store;
    private final AttachmentHandles handles;
    private final SyncCalls sync;

    /** The tasks that wait for the kept login to take effect; null once it has. */
    private @Nullable List<Runnable> held = new ArrayList<>();

    /**
     * The host's part in the shared calls.
     *
     * @param directory the place of the database, as {@code device.get} reports it
     * @param handlerResult see {@link io.ibid.runtime.login.ExpirationHandler#resultName}
     * @param onInertSetting receives the name of each transport setting that is kept but has no effect
     */
    public record Setup(
            String directory,
            SyncLifecycle sync,
            Failover failover,
            String handlerResult,
            Consumer<String> onInertSetting) {}

    /** The host must {@linkplain Device#open open the device} before the first call. */
    public EngineCalls(Engine engine, Calls calls, Setup setup) {
        this.calls = calls;
        this.device = engine.device();
        this.order = setup.sync().order();
        this.store = new StoreCalls(engine, setup.failover(), setup.sync()::onParametersChanged);
        store.register(calls);
        this.handles = new AttachmentHandles(engine.host().heapBytes());
        new AttachmentCalls(engine, handles).register(calls);
        new UploadCalls(engine).register(calls);
        new AttachmentPins(engine.attachments(), handles).register(calls);
        new SubscriptionCalls(engine).register(calls);
        new ConnectionRequests(engine).register(calls);
        new DeviceCalls(engine, order, setup.directory()).register(calls);
        AuthCalls auth = new AuthCalls(engine, setup.sync(), setup.handlerResult());
        auth.register(calls);
        this.sync = new SyncCalls(setup.sync(), auth::hasHandler, setup.onInertSetting());
        sync.register(calls);
        ServerAddress server = setup.sync().server();
        if (server != null) {
            engine.logins().expect(server);
        }
        engine.logins().whenApplied(failure -> release());
    }

    /** Returns the handles of attachments, for the calls that a host adds. */
    public AttachmentHandles handles() {
        return handles;
    }

    /** Returns the calls of sync, for a host that combines the configurations of its clients. */
    public SyncCalls sync() {
        return sync;
    }

    /**
     * Runs the tasks in order, once the kept login is in effect. The host must pass every call through here, because a
     * crash may have come before the former user's work was hidden.
     */
    public void whenReady(Runnable task) {
        if (held == null) {
            task.run();
        } else {
            held.add(task);
        }
    }

    private void release() {
        List<Runnable> tasks = Objects.requireNonNull(held);
        held = null;
        tasks.forEach(Runnable::run);
    }

    /**
     * Cancels all calls, rolls back the open transactions, and runs {@code done} once the queued writes are durable
     * and the setters, such as a logout, have taken effect.
     */
    public void close(Runnable done) {
        calls.cancelAll();
        store.close(() -> order.whenIdle(() -> device.whenStored(done)));
    }
}
