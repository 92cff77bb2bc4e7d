package io.ibid.web.device;

import io.ibid.core.database.Database;
import io.ibid.runtime.Engine;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.statement.Caller;

/** Connects the parts of this package to an engine. */
public record DeviceCalls(Engine engine, EngineLog log) {
    public void register(Calls calls) {
        Database database = engine.database();
        log.register(calls);
        new Uploads(database.attachments()).register(calls);
        new Contents(database.attachments(), engine.env().clock()).register(calls);
        database.remoteQueries()
                .setHandler(new RemoteQueryHandler(
                        engine.runner(), engine.env().timers(), engine.host().procedures(Caller.SERVER)));
        new LogUploads(engine.runner(), log).start(engine.env().timers());
    }
}
