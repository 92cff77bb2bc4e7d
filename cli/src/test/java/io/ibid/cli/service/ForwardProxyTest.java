package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.login.Logins;
import io.ibid.server.ServerOptions;
import io.ibid.server.tls.TlsChoice;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An app logs in and syncs through a proxy that demands a password. It has a JVM of its own, since proxies are set for
 * a whole JVM.
 */
@Tag("slow")
final class ForwardProxyTest {
    private static final String PASSWORD = "open:sesame";

    /** An app that prints the result of each step. Its arguments are the server's URL, its CA's file, and a folder. */
    static final class App {
        private App() {}

        public static void main(String[] arguments) {
            try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("demo")
                    .serverConnect(arguments[0])
                    .serverCaFile(Path.of(arguments[1]))
                    .persistenceDirectory(Path.of(arguments[2]))
                    .build())) {
                ditto.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
                ditto.getAuth().setExpirationHandler((unused, left) -> CompletableFuture.completedStage(null));
                logIn(ditto, "wrong password", "token");
                System.setProperty("https.proxyPassword", PASSWORD);
                logIn(ditto, "wrong token", "other");
                logIn(ditto, "properties", "token");

                System.clearProperty("https.proxyUser");
                Authenticator.setDefault(new Authenticator() {
                    @Override
                    protected PasswordAuthentication getPasswordAuthentication() {
                        return getRequestorType() == RequestorType.PROXY
                                ? new PasswordAuthentication("till", PASSWORD.toCharArray())
                                : null;
                    }
                });
                ditto.sync.registerSubscription("SELECT * FROM products");
                ditto.sync.start();
                System.out.println(
                        "synced: " + Wait.until(() -> ServerWithLogins.documents(ditto), names -> !names.isEmpty()));
            }
        }

        private static void logIn(Ditto ditto, String step, String token) {
            var result = ditto.getAuth()
                    .login(token, Logins.DEVELOPMENT)
                    .toCompletableFuture()
                    .join();
            System.out.println(step + ": "
                    + (result.exception() == null
                            ? "logged in"
                            : result.exception().getMessage()));
        }
    }

    @Test
    void logins_and_sync_pass_with_the_password(@TempDir Path folder) throws Exception {
        ServerOptions tls = new ServerOptions("127.0.0.1", 0).tls(new TlsChoice.FromOwnAuthority(List.of()));
        try (ServerWithLogins server = new ServerWithLogins(folder, tls, List.of("--dev-token=token"));
                PasswordProxy proxy = new PasswordProxy("till", PASSWORD, server.server.port())) {
            Path ca = Files.writeString(
                    folder.resolve("ca.pem"),
                    Pem.of(CertificateAuthority.open(server.database.directory(), "demo", DataCipher.NONE)
                            .certificate()));
            // The URL has the proxy's port, where no TLS is spoken: only a tunnel reaches the server.
            String output = Command.java(
                            App.class,
                            "-XX:TieredStopAtLevel=1",
                            "-Dhttps.proxyHost=127.0.0.1",
                            "-Dhttps.proxyPort=" + proxy.port(),
                            "-Dhttp.nonProxyHosts=",
                            "-Dhttps.proxyUser=till",
                            "-Dhttps.proxyPassword=guess")
                    .arguments("https://127.0.0.1:" + proxy.port(), ca, folder.resolve("app"))
                    .output();
            assertThat(output)
                    .containsPattern("wrong password: .*407.*-Dhttps.proxyPassword")
                    .containsPattern("wrong token: .*does not match")
                    .contains("properties: logged in", "synced: [tea]")
                    .doesNotContain(PASSWORD);
        }
    }
}
