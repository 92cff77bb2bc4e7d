package io.ibid.acceptance.mesh;

import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.value.Value;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Real peers and servers in this process, on loopback, for building the situations that a diagnosis must explain. */
public final class Fixture implements AutoCloseable {
    public static final String KEY = "the-operator-key-of-this-test";
    public static final String CARS = "SELECT * FROM cars";

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    /** One database with its sync. */
    public final class Member {
        public final OpenDatabase database;

        private Member(String name, DatabaseOptions options) {
            database = OpenDatabase.open(options);
            open.push(database);
            database.mesh().introduce(JvmMachine.described(name, PeerDescription.NO_METADATA));
            database.sync().setRetryIntervalMs(200);
        }

        public Member subscribe(String query) {
            database.subscribe(query, Value.Struct.EMPTY);
            return this;
        }

        /** Starts sync with a port of its own, and keeps connections to these addresses. */
        public Member start(String... addresses) {
            database.sync().start(List.of("127.0.0.1:0"), List.of(addresses));
            return this;
        }

        public String address() {
            return database.sync().listening().getFirst();
        }

        /** Opens an HTTP port, and returns its URL. */
        public String serve(Consumer<ServerOptions> configure) {
            ServerOptions options = new ServerOptions("127.0.0.1", 0).operatorKey(KEY);
            configure.accept(options);
            Server server = Server.start(database, options);
            open.push(server);
            return "http://127.0.0.1:" + server.port();
        }

        public String serve() {
            return serve(options -> {});
        }

        public List<Value.Struct> execute(String statement) {
            try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                return execution.rest().stream().map(row -> row.value()).toList();
            }
        }

        public List<Value.Struct> findings() {
            return execute("SELECT * FROM system:sync_diagnosis");
        }

        /** Waits until there are findings of exactly these causes, and returns their messages. */
        public List<String> awaitCauses(Cause... causes) {
            List<String> codes = Stream.of(causes).map(Cause::code).toList();
            return texts(
                    Wait.until(
                            this::findings,
                            rows -> texts(rows, "cause").stream()
                                    .distinct()
                                    .toList()
                                    .equals(codes)),
                    "message");
        }

        /** Returns the technical causes of the present findings, which must all have one. */
        public List<String> details() {
            return texts(findings(), "detail");
        }

        /** Waits until this member is connected to the given number of peers, and has no finding. */
        public void awaitHealthy(int connected) {
            Wait.until(
                    () -> execute("SELECT * FROM system:sync_peers WHERE status = 'Connected'"),
                    rows -> rows.size() == connected);
            awaitCauses();
        }

        public void awaitCars(int count) {
            Wait.until(() -> execute(CARS), rows -> rows.size() == count);
        }
    }

    /** A peer of the database {@code demo}, in memory, without a subscription. */
    public Member peer(String name) {
        return peer(name, options -> options);
    }

    public Member peer(String name, UnaryOperator<DatabaseOptions> change) {
        return new Member(name, change.apply(DatabaseOptions.peer(null, "demo")));
    }

    /** A peer that subscribes to cars and searches for others, by multicast on loopback only. */
    public Member lanPeer(String name, SharedKey key, String databaseId, long syncGroup) {
        return lanPeer(name, key, databaseId, syncGroup, "loopback");
    }

    public Member lanPeer(String name, SharedKey key, String databaseId, long syncGroup, String interfaces) {
        Member peer = peer(
                        name, options -> DatabaseOptions.peer(null, databaseId).sharing(key))
                .subscribe(CARS);
        peer.database.sync().configureLan(LanMode.MDNS, syncGroup);
        String before = System.setProperty(InterfaceFilter.PROPERTY, interfaces);
        try {
            peer.database.sync().start(List.of(), List.of());
        } finally {
            if (before == null) {
                System.clearProperty(InterfaceFilter.PROPERTY);
            } else {
                System.setProperty(InterfaceFilter.PROPERTY, before);
            }
        }
        return peer;
    }

    public Member server(Path folder) {
        return new Member("server", DatabaseOptions.server(folder.resolve("demo"), "demo"));
    }

    public static SharedKey newKey() {
        return SharedKey.parse(SharedKey.generatePem());
    }

    /** An address on loopback at which nothing listens. */
    public static String closedPort() throws IOException {
        return "127.0.0.1:" + FreePort.choose();
    }

    public static List<String> texts(List<Value.Struct> rows, String field) {
        return rows.stream()
                .map(row -> row.get(field) instanceof Value.Text(String text) ? text : "")
                .toList();
    }

    @Override
    public void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
