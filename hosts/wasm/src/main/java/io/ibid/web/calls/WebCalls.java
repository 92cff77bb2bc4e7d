package io.ibid.web.calls;

import io.ibid.runtime.Engine;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.LogEvents;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.web.device.EngineLog;
import io.ibid.web.tabs.LastLogout;
import org.jspecify.annotations.Nullable;

/** Registers the calls for attachments, sync, logins, the device and its log. */
public final class WebCalls {
    private WebCalls() {}

    /** @param server the server at which the application logs in; null if the database has none */
    public static void register(
            Calls calls, Engine engine, @Nullable ServerAddress server, LastLogout lastLogout, EngineLog log) {
        new AttachmentCalls(engine).register(calls);
        new UploadCalls(engine).register(calls);
        new PresenceCalls(engine).register(calls);
        new SmallPeerInfoCalls(engine.database()).register(calls);
        new StorageCalls(engine.host().machine(), engine.env().offload()).register(calls);
        new SyncCalls(engine, lastLogout, server).register(calls);
        calls.register(
                "log.observe", watch -> watch.onCancel(log.watch(watch.flag("isVerbose"), new LogEvents(watch)::send)));
    }
}
