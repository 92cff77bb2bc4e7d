package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoAuthenticator.LoginResult;
import io.ibid.DittoConfig;
import io.ibid.DittoConnectionRequestAuthorization;
import io.ibid.DittoFactory;
import io.ibid.DittoPeer;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RealServer;
import io.ibid.server.tls.TlsChoice;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications log in through the public SDK, at a server with a webhook and a certificate of its own CA. */
@Tag("slow")
final class SdkLoginTest {
    private static final DittoAuthenticationProvider SHOPS = DittoAuthenticationProvider.custom("shops");

    @TempDir
    Path folder;

    private FakeProvider service;
    private RealServer server;
    private String url;
    private Path ca;

    @BeforeEach
    void start() throws IOException {
        service = new FakeProvider();
        service.script = request -> FakeProvider.accept("ann", "north");
        server = new RealServer(
                folder.resolve("server"),
                options -> options.tls(new TlsChoice.FromOwnAuthority(List.of()))
                        .providers(List.of(service.webhook(FakeProvider.TIMEOUT))));
        url = "https://127.0.0.1:" + server.http.port();
        ca = Files.writeString(
                folder.resolve("trusted.pem"),
                Pem.of(CertificateAuthority.open(server.database.directory(), "demo", DataCipher.NONE)
                        .certificate()));
    }

    @AfterEach
    void stop() {
        server.close();
        service.close();
    }

    private Ditto app(String name, @Nullable Path caFile) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(url)
                .serverCaFile(caFile)
                .persistenceDirectory(folder.resolve(name))
                .build());
        ditto.getAuth()
                .setExpirationHandler(
                        (it, left) -> it.getAuth().login("token", SHOPS).thenRun(() -> {}));
        ditto.getSync().registerSubscription("SELECT * FROM orders");
        return ditto;
    }

    private static LoginResult logIn(Ditto ditto) {
        return ditto.getAuth().login("token", SHOPS).toCompletableFuture().join();
    }

    private static boolean hasOrders(Ditto ditto, int count) {
        return ditto.store.execute("SELECT * FROM orders").getItems().size() == count;
    }

    @Test
    void an_untrusted_server_and_a_rejected_token_are_reported() {
        try (Ditto distrustful = app("distrustful", null)) {
            assertThat(logIn(distrustful).exception()).hasMessageContainingAll("not trusted", "--ca", "serverCaFile");
        }
        assertThat(service.requests).isEmpty();
        service.replies(200, "{'authenticated':false,'clientInfo':{'call':'admin'}}");
        try (Ditto rejected = app("rejected", ca)) {
            LoginResult result = logIn(rejected);
            assertThat(result.exception()).hasMessageContaining("rejected");
            assertThat(result.clientInfoJson()).isEqualTo("{\"call\":\"admin\"}");
        }
    }

    @Test
    void a_logout_after_the_close_keeps_the_user_from_returning() {
        Ditto closed = app("till", ca);
        DittoAuthenticator auth = closed.getAuth();
        assertThat(logIn(closed).exception()).isNull();
        closed.close();
        auth.logout();

        try (Ditto till = app("till", ca)) {
            assertThat(till.getAuth().getStatus().isAuthenticated()).isFalse();
        }
        assertThat(auth.getStatus().isAuthenticated()).isFalse();
    }

    @Test
    void an_invalid_url_in_a_new_configuration_does_not_end_the_sync_with_the_server() {
        try (Ditto till = app("till", ca)) {
            till.getSync().start();
            till.updateTransportConfig(config -> config.connect().addWebsocketUrls("kitchen:4080"));
            server.database
                    .execute(
                            "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north'}})",
                            Value.Struct.EMPTY,
                            ExecuteOptions.FLEXIBLE)
                    .close();
            Wait.until(() -> hasOrders(till, 1));
        }
    }

    @Test
    void logged_in_devices_sync_without_the_server() throws Exception {
        server.database
                .execute(
                        "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'south'}}), ({'_id': {'shop': 'north'}})",
                        Value.Struct.EMPTY,
                        ExecuteOptions.FLEXIBLE)
                .close();
        try (Ditto till = app("till", ca);
                Ditto kitchen = app("kitchen", ca)) {
            assertThat(logIn(kitchen).clientInfoJson()).isEqualTo("{\"hello\":1}");
            till.getSync().start();
            Wait.until(() -> hasOrders(till, 1));
        }
        server.http.close();

        int port = FreePort.choose();
        try (Ditto till = app("till", ca);
                Ditto kitchen = app("kitchen", ca)) {
            List<String> asked = new CopyOnWriteArrayList<>();
            till.getPresence().setConnectionRequestHandler(request -> {
                asked.add(request.getIdentityServiceMetadataJsonString());
                return DittoConnectionRequestAuthorization.ALLOW;
            });
            till.updateTransportConfig(config -> config.listen()
                    .tcp()
                    .isEnabled(true)
                    .interfaceIp("127.0.0.1")
                    .port(port));
            kitchen.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
            till.getSync().start();
            kitchen.getSync().start();
            Wait.until(() -> hasOrders(kitchen, 1));

            String north = "{\"shop\":\"north\"}";
            assertThat(asked).containsOnly(north);
            assertThat(List.of(
                            kitchen.getPresence().getGraph().getLocalPeer(),
                            kitchen.getPresence().getGraph().getRemotePeers().getFirst()))
                    .extracting(DittoPeer::getIdentityServiceMetadataJsonString)
                    .containsOnly(north);

            kitchen.getAuth().logout();
            assertThat(kitchen.getAuth().getStatus().isAuthenticated()).isFalse();
            Wait.until(() -> till.getPresence().getGraph().getRemotePeers().isEmpty());
        }
    }
}
