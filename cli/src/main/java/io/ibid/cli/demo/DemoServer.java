package io.ibid.cli.demo;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/** The server of the demo. It runs in the demo's own process, so that its {@link DemoRoutes} can reach the cables. */
record DemoServer(OpenDatabase database, Server http, String url) implements Endpoint {
    static final String NAME = "server";
    static final String DATABASE = "demo";

    /** Tells the console that this server has the demo's routes. */
    static final String HAS_DEMO_ROUTES = "{\"demo\":true}";

    /** @param metadata the JSON object with which the server describes itself in the mesh */
    static DemoServer start(Path directory, ServerOptions options, String metadata) {
        // Sorted files let the demo run on a platform for which RocksDB has no library.
        OpenDatabase database = OpenDatabase.open(
                StoreKind.SORTED_FILES.preferredIn(DatabaseOptions.server(directory.resolve(DATABASE), DATABASE)));
        try {
            database.mesh().introduce(JvmMachine.described(NAME, metadata));
            database.sync().start(List.of("127.0.0.1:0"), List.of());
            Server http = Server.start(database, options);
            return new DemoServer(database, http, urlOf(http));
        } catch (IbidException e) {
            database.close();
            throw CommandFailure.failure(NAME + " exited before it was ready: " + e.getMessage());
        }
    }

    static String urlOf(Server http) {
        String host = http.host().contains(":") ? "[" + http.host() + "]" : http.host();
        return http.scheme() + "://" + host + ":" + http.port();
    }

    static String newApiKey() {
        return "demo-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    }

    @Override
    public String peerAddress() {
        return database.sync().listening().getFirst();
    }

    @Override
    public boolean isAlive() {
        return !database.isClosed();
    }

    @Override
    public void close() {
        http.close();
        database.close();
    }
}
