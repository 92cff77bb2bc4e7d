package io.ibid.peer.transport;

import static io.ibid.core.threshold.SyncThreshold.DIAL_SHORT_BACKOFF_MS;
import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;
import static io.ibid.peer.transport.MockIdentityService.HOUR_MS;
import static io.ibid.peer.transport.MockIdentityService.grant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Permissions;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.login.LoginRejectedException;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The remote peers that a peer accepts on its TCP links, and their roles. */
@Tag("slow")
class PeerIdentityTest {
    private static final List<String> ANY_PORT = List.of("127.0.0.1:0");
    private static final String PROVIDER = "shops";

    private final Tuning.Scope fastRetries = Tuning.production()
            .with(DIAL_SHORT_BACKOFF_MS, 100)
            .with(LOGIN_WAIT_MS, 50)
            .install();
    private final LogLines log = new LogLines("io.ibid");
    private final List<OpenDatabase> databases = new ArrayList<>();

    @TempDir
    Path directory;

    private MockIdentityService service;

    @BeforeEach
    void open() throws IOException {
        service = new MockIdentityService(directory.resolve("server"));
    }

    @AfterEach
    void close() throws IOException {
        databases.reversed().forEach(OpenDatabase::close);
        service.close();
        log.close();
        fastRetries.close();
        assertThat(log.lines()).noneMatch(line -> line.contains("secret token"));
    }

    private OpenDatabase open(DatabaseOptions options) {
        OpenDatabase database = OpenDatabase.open(options);
        databases.add(database);
        database.subscribe("SELECT * FROM orders", Value.Struct.EMPTY);
        return database;
    }

    private OpenDatabase device() {
        return open(DatabaseOptions.peer(null, "shop"));
    }

    private OpenDatabase server() {
        return open(new DatabaseOptions(null, "shop", Profile.SMALL, true, 2, Map.of()));
    }

    private OpenDatabase loggedIn(String provider) throws IOException {
        OpenDatabase device = device();
        service.logIn(device, provider);
        return device;
    }

    private static OpenDatabase listening(OpenDatabase database) {
        database.sync().start(ANY_PORT, List.of());
        return database;
    }

    private static OpenDatabase dial(OpenDatabase from, OpenDatabase to) {
        from.sync().start(List.of(), to.sync().listening());
        return from;
    }

    private static void insert(OpenDatabase database, String id) {
        database.execute(
                        "INSERT INTO orders DOCUMENTS ({'_id': '" + id + "'})",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD)
                .close();
    }

    private static boolean has(OpenDatabase database, String id) {
        try (Execution found = database.execute(
                "SELECT * FROM orders WHERE _id = '" + id + "'", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return !found.rest().isEmpty();
        }
    }

    private static void assertFlows(OpenDatabase from, OpenDatabase to, String id) throws InterruptedException {
        insert(from, id);
        Wait.until(() -> has(to, id));
    }

    private static void awaitError(OpenDatabase database, String text) throws InterruptedException {
        Wait.until(() -> database.sync().remotePeers().toString().contains(text));
    }

    /** Waits until the two are connected. */
    private static boolean isServerFor(OpenDatabase observer, OpenDatabase remote) throws InterruptedException {
        Supplier<Optional<Value.Struct>> row = () -> observer.sync().remotePeers().stream()
                .filter(peer -> peer.get("_id").equals(Value.of(remote.peerKey())))
                .findFirst();
        Wait.until(() -> row.get().isPresent());
        return row.get().orElseThrow().get("role").equals(Value.of("server"));
    }

    /** Receives the transport of each connection of the database. */
    private static BlockingQueue<String> transportsOf(OpenDatabase database) {
        BlockingQueue<String> transports = new LinkedBlockingQueue<>();
        database.sync().askBeforeConnecting((peer, transport, metadata, answer) -> {
            transports.add(transport);
            answer.accept(true);
        });
        return transports;
    }

    @Test
    void devices_authenticate_each_other_after_a_restart_without_their_server() throws Exception {
        DatabaseOptions till = DatabaseOptions.peer(directory.resolve("till"), "shop");
        try (OpenDatabase first = OpenDatabase.open(till)) {
            assertThat(first.sync().hasCredential()).isFalse();
            service.logIn(first, PROVIDER);
        }
        OpenDatabase other = listening(loggedIn(PROVIDER));
        BlockingQueue<String> transports = transportsOf(other);
        service.close();

        OpenDatabase restarted = open(till);
        restarted.sync().logins().expect(service.address);
        assertThat(restarted.sync().hasCredential()).isTrue();
        assertFlows(dial(restarted, other), other, "a");
        assertThat(transports).containsOnly("tls");
        Path saved = directory.resolve("till/ditto_auth/logins");
        assertThat(Files.readString(saved)).doesNotContain("secret token");
        if (OS.WINDOWS.isCurrentOs()) {
            return; // A file inherits the access rights of its folder there.
        }
        for (Path file : List.of(saved, directory.resolve("server").resolve(CertificateAuthority.FILE))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void a_device_with_a_server_never_accepts_a_stranger() throws Exception {
        OpenDatabase device = device();
        device.sync().logins().expect(service.address);
        insert(listening(device), "secret");
        assertRejectsStranger(device);

        service.logIn(device, PROVIDER);
        assertRejectsStranger(device);

        service.accept(device.peerKey(), grant(Permissions.ALL, System.currentTimeMillis() - HOUR_MS), 0);
        device.sync().logins().login(service.address, PROVIDER, "the secret token");
        assertThat(device.sync().hasCredential()).isFalse();
        assertRejectsStranger(device);
    }

    private void assertRejectsStranger(OpenDatabase listener) throws InterruptedException {
        try (OpenDatabase stranger = dial(device(), listener)) {
            awaitError(stranger, "no login with a provider");
            assertThat(has(stranger, "secret")).isFalse();
        }
    }

    @Test
    void development_devices_use_plain_tcp_on_loopback_until_one_names_a_provider() throws Exception {
        OpenDatabase developer = loggedIn(Logins.DEVELOPMENT);
        BlockingQueue<String> transports = transportsOf(developer);
        OpenDatabase stranger = dial(device(), listening(developer));
        assertFlows(developer, stranger, "a");
        assertThat(transports).containsOnly("tcp");

        service.logIn(developer, PROVIDER);
        awaitError(stranger, "no login with a provider");
    }

    @Test
    void certificates_of_another_ca_or_outside_their_dates_are_named() throws Exception {
        OpenDatabase device = listening(loggedIn(PROVIDER));
        insert(device, "secret");
        OpenDatabase foreign = device();
        try (MockIdentityService elsewhere = new MockIdentityService(directory.resolve("elsewhere"))) {
            elsewhere.logIn(foreign, PROVIDER);
        }
        awaitError(dial(foreign, device), "is from another CA");

        long nowMs = System.currentTimeMillis();
        OpenDatabase early = device();
        service.logIn(early, PROVIDER, grant(Permissions.ALL, nowMs + HOUR_MS));
        awaitError(dial(early, device), "is not yet valid");
        OpenDatabase late = device();
        service.logIn(late, PROVIDER, grant(Permissions.ALL, nowMs - 2 * HOUR_MS));
        awaitError(dial(late, device), "expired at");
        assertThat(List.of(foreign, early, late)).noneMatch(rejected -> has(rejected, "secret"));

        service.logIn(late, PROVIDER, grant(Permissions.ALL, nowMs + 120_000)); // the clocks differ by two minutes
        Wait.until(() -> has(late, "secret"));
    }

    @Test
    void without_certificates_only_a_configured_address_is_believed_to_be_a_server() throws Exception {
        OpenDatabase server = listening(server());
        assertThat(isServerFor(dial(device(), server), server)).isTrue();

        OpenDatabase discovering = device();
        discovering.sync().start(List.of(), List.of());
        discovering
                .sync()
                .setDiscovered("test", List.of(Candidate.onLan(server.sync().listening(), "")));
        assertThat(isServerFor(discovering, server)).isFalse();

        OpenDatabase dialled = listening(device());
        assertThat(isServerFor(dialled, dial(server(), dialled))).isFalse();
    }

    @Test
    void a_certificate_alone_decides_the_role() throws Exception {
        OpenDatabase server = server();
        server.sync().actAsServer(Authorities.of(service.authority), true);
        OpenDatabase dialled = listening(loggedIn(PROVIDER));
        server.sync().start(ANY_PORT, dialled.sync().listening());
        assertThat(isServerFor(dialled, server)).isTrue();
        awaitError(dial(device(), server), "no login with a provider");

        OpenDatabase pretender = server();
        service.logIn(pretender, PROVIDER);
        assertThat(isServerFor(dial(loggedIn(PROVIDER), listening(pretender)), pretender))
                .isFalse();
    }

    @Test
    void a_peer_with_a_shared_key_and_a_login_connects_with_holders_of_either() throws Exception {
        DatabaseOptions keyed = DatabaseOptions.peer(null, "shop").sharing(SharedKey.parse(SharedKey.generatePem()));
        OpenDatabase both = open(keyed);
        service.logIn(both, PROVIDER);
        OpenDatabase byKey = listening(open(keyed));
        OpenDatabase byLogin = listening(loggedIn(PROVIDER));
        both.sync()
                .start(
                        ANY_PORT,
                        List.of(
                                byKey.sync().listening().getFirst(),
                                byLogin.sync().listening().getFirst()));
        List<OpenDatabase> others = List.of(byKey, byLogin, dial(open(keyed), both), dial(loggedIn(PROVIDER), both));
        insert(both, "a");
        Wait.until(() -> others.stream().allMatch(other -> has(other, "a")));

        OpenDatabase developer = open(keyed);
        service.logIn(developer, Logins.DEVELOPMENT);
        awaitError(dial(loggedIn(PROVIDER), listening(developer)), "is from another CA");
    }

    @Test
    void renewing_a_token_keeps_the_links_open() throws Exception {
        OpenDatabase other = listening(loggedIn(PROVIDER));
        BlockingQueue<String> connections = transportsOf(other);
        OpenDatabase device = device();
        service.accept(device.peerKey(), grant(Permissions.ALL, System.currentTimeMillis()), 2);
        device.sync().logins().use(service.address, PROVIDER, "the secret token");
        device.sync()
                .start(
                        List.of(),
                        List.of(service.http.url(), other.sync().listening().getFirst()));
        connections.take();

        service.accept(device.peerKey(), grant(Permissions.ALL, System.currentTimeMillis()), 3_600);
        Wait.until(() -> {
            ServerLogin login = device.sync().logins().current(service.address);
            return login != null && login.left().toMinutes() > 1;
        });
        assertFlows(device, other, "a");
        assertThat(connections).isEmpty();
    }

    /** Everything may be written, and these orders may be read. */
    private static Permissions reading(List<String> ids) {
        Value rules = new Value.Array(
                ids.stream().<Value>map(id -> Value.of("_id == '" + id + "'")).toList());
        return Permissions.parse(
                (Value.Struct) Json.parse("{\"write\":{\"everything\":true},\"read\":{\"everything\":false,"
                        + "\"queriesByCollection\":{\"orders\":" + Json.write(rules) + "}}}"));
    }

    @Test
    void the_newest_certificate_sets_the_permissions_at_any_size() throws Exception {
        OpenDatabase source = listening(loggedIn(PROVIDER));
        insert(source, "b");
        List<String> many = new ArrayList<>(List.of("a", "d"));
        IntStream.range(0, 500).forEach(n -> many.add("x".repeat(100) + n));
        OpenDatabase device = device();
        service.logIn(device, PROVIDER, grant(reading(many), System.currentTimeMillis()));
        assertFlows(source, dial(device, source), "a");
        assertThat(has(device, "b")).isFalse();

        service.logIn(device, PROVIDER, grant(reading(List.of("b", "c")), System.currentTimeMillis()));
        Wait.until(() -> has(device, "b"));
        insert(source, "d");
        assertFlows(source, device, "c");
        assertThat(has(device, "d")).isFalse();
    }

    @Test
    void a_certificate_that_expires_ends_its_link_until_the_next_login() throws Exception {
        OpenDatabase source = listening(loggedIn(PROVIDER));
        OpenDatabase device = device();
        service.logIn(device, PROVIDER, grant(Permissions.ALL, System.currentTimeMillis() - HOUR_MS + 1_500));
        awaitError(dial(device, source), "expired");
        insert(source, "late");
        assertThat(has(device, "late")).isFalse();

        service.logIn(device, PROVIDER);
        Wait.until(() -> has(device, "late"));
    }

    @Test
    void a_rejection_carries_the_client_info() {
        service.http.responses = path -> MockServer.response(
                "401 No", "{\"error\":{\"description\":\"no\"},\"clientInfo\":{\"call\":\"admin\"}}");
        OpenDatabase device = device();
        assertThatThrownBy(() -> device.sync().logins().login(service.address, PROVIDER, "the secret token"))
                .isInstanceOfSatisfying(
                        LoginRejectedException.class,
                        rejection -> assertThat(rejection.clientInfo()).isEqualTo("{\"call\":\"admin\"}"));
    }
}
