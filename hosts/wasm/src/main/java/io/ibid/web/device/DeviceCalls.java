package io.ibid.web.device;

import io.ibid.core.database.Database;
import io.ibid.core.value.Value;
import io.ibid.runtime.device.CollectionSizes;
import io.ibid.runtime.device.ProcessInfo;
import io.ibid.runtime.device.SystemInfo;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.diagnosis.SyncDiagnosis;
import io.ibid.runtime.remote.ReachablePeers;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.sync.SyncState;
import io.ibid.web.disk.DatabaseFolder;
import io.ibid.web.engine.Calls;
import io.ibid.web.engine.Loop;
import java.util.Map;

/**
 * Connects the parts of this package to a database.
 *
 * @param description see {@link HostMachine}
 */
public record DeviceCalls(
        StatementRunner runner,
        Loop loop,
        DatabaseFolder folder,
        SyncState sync,
        EngineLog log,
        Value.Struct description) {
    /** The usual remedies of these causes name options of the command line. */
    private static final Map<Cause, String> REMEDIES = Map.of(
            Cause.NO_TRANSPORT,
                    "Configure { mode: 'server', url }, since browsers and Node sync through a server only.",
            Cause.NO_CREDENTIAL, "Call auth.login in the expiration handler.",
            Cause.LOGIN_REJECTED, "Check the token and the provider that the app passes to auth.login.",
            Cause.OTHER_DATABASE, "Give DittoConfig the id of a database that the server has (--database).",
            Cause.WRONG_ADDRESS, "Give DittoConfig the URL of the server's HTTP port, such as https://host:4080.",
            Cause.CONNECTION_DENIED,
                    "Allow the page's origin with the server's --cors-origin, and check the URL and the connection request handler.",
            Cause.UNTRUSTED_SERVER,
                    "Give the server a trusted certificate for the name in the URL. In Node, serverCaFile trusts a private CA.");

    public void register(Calls calls) {
        Database database = runner.database();
        HostMachine machine = new HostMachine(description, folder);
        log.register(calls);
        new Uploads(database.attachments()).register(calls);
        new Contents(database.attachments(), loop).register(calls);
        new PresenceCalls(database, machine).register(calls);
        new SmallPeerInfoCalls(database).register(calls);

        database.store().register(log);
        database.store().register(new ReachablePeers(database));
        database.store().register(new CollectionSizes(database));
        database.store().register(new SystemInfo(database, machine, sync::listening));
        database.store().register(new SyncDiagnosis(database, sync, false, REMEDIES));
        new ProcessInfo(database, machine, folder.durable()::syncs, runner::memoryBytes, sync).register();

        database.remoteQueries().setHandler(new RemoteQueryHandler(runner, loop));
        new LogUploads(runner, log).start(loop);
    }
}
