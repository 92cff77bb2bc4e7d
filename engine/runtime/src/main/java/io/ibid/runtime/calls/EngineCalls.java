package io.ibid.runtime.calls;

import io.ibid.runtime.Engine;

/** Registers the calls that every host has, and ends them when the database closes. Loop only. */
public final class EngineCalls {
    private final Calls calls;
    private final StoreCalls store;

    public EngineCalls(Engine engine, Calls calls, Failover failover) {
        this.calls = calls;
        this.store = new StoreCalls(engine, failover);
        store.register(calls);
        new SubscriptionCalls(engine).register(calls);
        new AttachmentCalls(engine).register(calls);
        new UploadCalls(engine).register(calls);
        new PresenceCalls(engine).register(calls);
        new ConnectionRequests(engine).register(calls);
        new SmallPeerInfoCalls(engine.database()).register(calls);
        new StorageCalls(engine.host().machine(), engine.env().offload()).register(calls);
    }

    /** Cancels all calls, rolls back the open transactions, and runs {@code done} once the queued writes are durable. */
    public void close(Runnable done) {
        calls.cancelAll();
        store.close(done);
    }
}
