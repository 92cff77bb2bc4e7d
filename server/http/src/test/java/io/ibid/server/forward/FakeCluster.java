package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.LEADER_RELEASE_MS;
import static io.ibid.server.threshold.ForwardingThreshold.LEADER_WAIT_MS;
import static io.ibid.server.threshold.ForwardingThreshold.MEMBER_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.diagnosis.Finding;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RealServer;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.ApiKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Servers in this process whose leaders the test chooses. In place of a log, each leader opens the same folder. */
final class FakeCluster implements AutoCloseable {
    private final Path data;
    private final byte[] key = new byte[32];
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final Set<String> ids = new ConcurrentSkipListSet<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, Integer> drops = new ConcurrentHashMap<>();
    private final Map<String, Node> leaders = new ConcurrentHashMap<>();
    private final Map<String, OpenDatabase> open = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable ApiKey> operatorKey = new AtomicReference<>();

    final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The shared key of the databases that are opened from now on. */
    volatile @Nullable SharedKey sharedKey;

    FakeCluster(Path data) {
        this.data = data;
        ids.add("demo");
    }

    /** Returns time limits that are long enough for a busy machine. */
    static Tuning patient() {
        return Tuning.production()
                .with(LEADER_WAIT_MS, 60_000)
                .with(MEMBER_TIMEOUT_MS, 60_000)
                .with(LEADER_RELEASE_MS, 60_000);
    }

    Node start(Consumer<ServerOptions> configure) throws IOException {
        ServerOptions options =
                new ServerOptions("127.0.0.1", 0).operatorKey(RealServer.KEY).databaseDomains(List.of("db.test"));
        configure.accept(options);
        Node node = new Node(data.resolve("server" + nodes.size()));
        node.server = Server.start(node, options);
        nodes.add(node);
        return node;
    }

    /** Ends the present term of a database, and begins one on this server, if any. */
    synchronized void lead(String id, @Nullable Node next) {
        Node previous = leaders.get(id);
        if (previous != null) {
            previous.member.release(id);
            open.remove(id).close();
            leaders.remove(id);
        }
        if (next != null) {
            leaders.put(id, next);
            open.put(
                    id,
                    OpenDatabase.open(
                            DatabaseOptions.server(data.resolve(id), id).sharing(sharedKey)));
            next.member.serve(open.get(id), next);
        }
    }

    OpenDatabase database(String id) {
        return open.get(id);
    }

    @Override
    public void close() throws IOException {
        client.shutdownNow();
        for (Node node : nodes) {
            node.link.close();
            node.server.close();
        }
    }

    final class Node implements Cluster, Barrier {
        private final Path folder;
        final Link link = new Link(() -> this.member.address());
        Server server;
        volatile Member member;

        /** The server that this one wrongly believes to lead all databases, or null. */
        volatile @Nullable Node believedLeader;

        volatile boolean failsBarriers;
        volatile boolean knowsOnlyMain;

        /** Whether a refresh ends {@link #knowsOnlyMain}. */
        volatile boolean catchesUp;

        Node(Path folder) throws IOException {
            this.folder = folder;
        }

        HttpRequest.Builder request(String path, String credential) {
            return HttpRequest.newBuilder(URI.create(member.url() + path)).header("Authorization", credential);
        }

        /** The body has single quotes in place of JSON's double ones. */
        HttpResponse<String> call(String method, String path, String body) {
            return send(request(path, RealServer.KEY).method(method, BodyPublishers.ofString(body.replace('\'', '"'))))
                    .join();
        }

        HttpResponse<String> get(String path) {
            return send(request(path, RealServer.KEY)).join();
        }

        CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
            return client.sendAsync(request.build(), BodyHandlers.ofString());
        }

        HttpRequest.Builder statement(String credential, String statement) {
            return request("/api/v5/store/execute", credential)
                    .POST(BodyPublishers.ofString(RealServer.body(statement, "{}")));
        }

        CompletableFuture<HttpResponse<String>> begin(String statement) {
            return send(statement(RealServer.KEY, statement));
        }

        HttpResponse<String> execute(String statement) {
            return begin(statement).join();
        }

        @Override
        public long mark() {
            return 0;
        }

        @Override
        public void await(long mark) {
            if (failsBarriers) {
                throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "deposed");
            }
        }

        @Override
        public DatabaseOptions mainOptions() {
            return DatabaseOptions.server(folder.resolve("demo"), "demo");
        }

        @Override
        public byte[] secret(String purpose) {
            MessageDigest digest = Sha256.digest();
            digest.update(key);
            return digest.digest(purpose.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void join(Member joined) {
            member = joined;
        }

        @Override
        public void handOver() {
            resignTo(nodes.stream()
                    .filter(other -> !other.equals(this))
                    .findFirst()
                    .orElse(this));
        }

        @Override
        public void leave() {
            resignTo(null);
        }

        private void resignTo(@Nullable Node next) {
            ids.stream().filter(id -> equals(leaders.get(id))).forEach(id -> lead(id, next));
        }

        @Override
        public Collection<String> databaseIds() {
            return knowsOnlyMain ? List.of("demo") : ids;
        }

        @Override
        public Value describe(boolean allDatabases, boolean hashes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<Finding> archiveFindings(String databaseId) {
            return List.of();
        }

        @Override
        public Value describeReplicas(boolean hashes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void refresh() {
            if (catchesUp) {
                knowsOnlyMain = false;
            }
        }

        @Override
        public Map<String, Integer> drops() {
            return drops;
        }

        @Override
        public @Nullable String leaderOf(String databaseId) {
            Node believed = believedLeader;
            Node leader = believed != null ? believed : leaders.get(databaseId);
            return leader == null ? null : addressOf(leader);
        }

        private String addressOf(Node node) {
            return equals(node) ? member.address() : node.link.address();
        }

        @Override
        public Collection<String> members() {
            return nodes.stream().map(this::addressOf).toList();
        }

        /** Creates a database that the newest server leads. */
        @Override
        public boolean create(String databaseId) {
            boolean isNew = ids.add(databaseId);
            lead(databaseId, nodes.getLast());
            return isNew;
        }

        @Override
        public boolean drop(String databaseId) {
            lead(databaseId, null);
            drops.merge(databaseId, 1, Integer::sum);
            return ids.remove(databaseId);
        }

        @Override
        public @Nullable Value mainState(String namespace, String name) {
            return null;
        }

        @Override
        public boolean isHalted(String databaseId) {
            return false;
        }

        @Override
        public boolean recover(String databaseId, History keep) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<BackupSource> backupSources() {
            return ids.stream().map(id -> database(id).backupSource()).toList();
        }

        @Override
        public @Nullable ApiKey operatorKey() {
            return operatorKey.get();
        }

        @Override
        public boolean proposeOperatorKey(ApiKey generated) {
            return operatorKey.compareAndSet(null, generated);
        }

        @Override
        public void replaceOperatorKey(ApiKey given) {
            operatorKey.set(given);
        }
    }

    static long count(OpenDatabase database, String collection) {
        try (Execution result = database.execute(
                "SELECT COUNT(*) AS n FROM " + collection, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return ((Value.Int) result.next().value().get("n")).value();
        }
    }

    static String field(HttpResponse<String> response, String name) {
        assertThat(response.statusCode() / 100).as(response.body()).isEqualTo(2);
        return ((Value.Text) ((Value.Struct) Json.parse(response.body())).get(name)).value();
    }
}
