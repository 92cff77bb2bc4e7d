package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cli.Main;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.tls.CertificateFiles;
import io.ibid.server.tls.TlsChoice;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A listener with certificates that openssl has written, as curl, {@code openssl s_client} and our own commands see it.
 */
@Tag("slow")
class HttpsTest {
    private static final String KEY = "0123456789abcdef";
    private static final String NEW_EC_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";

    @TempDir
    private Path folder;

    /** A root and an intermediate CA. */
    @BeforeEach
    void createAuthorities() throws Exception {
        Programs.require("openssl");
        Programs.require("curl");
        sh("openssl req -x509 " + NEW_EC_KEY + " -keyout root.key -out root.pem -subj /CN=root");
        sh("openssl req -x509 " + NEW_EC_KEY + " -keyout ca.key -out ca.pem -subj /CN=ca -CA root.pem -CAkey root.key");
        issue("first", "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256");
    }

    private String sh(String command) throws IOException, InterruptedException {
        return Command.shell(command).in(folder).output();
    }

    /** Writes {@code key.pem}, and {@code chain.pem} with a certificate for localhost and the intermediate one. */
    private void issue(String name, String writeKey) throws Exception {
        sh(writeKey + " > key.pem && openssl req -x509 -key key.pem -subj /CN=" + name + " -CA ca.pem -CAkey ca.key"
                + " -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:false | cat - ca.pem > chain.pem");
    }

    private Server start(OpenDatabase database) {
        TlsChoice files = new TlsChoice.FromFiles(folder.resolve("chain.pem"), folder.resolve("key.pem"));
        return Server.start(
                database, new ServerOptions("127.0.0.1", 0).operatorKey(KEY).tls(files));
    }

    @Test
    void every_kind_of_key_is_loaded_while_the_server_runs() throws Exception {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
                Server server = start(database)) {
            String connect = "openssl s_client -verify_return_error -verify_hostname localhost -CAfile root.pem -brief"
                    + " -connect 127.0.0.1:" + server.port();
            List<String> keys = List.of(
                    "openssl genrsa -traditional 2048",
                    "openssl pkey -in key.pem -out pkcs8.pem && cat pkcs8.pem",
                    "openssl ecparam -genkey -name secp384r1",
                    "openssl genpkey -algorithm ed25519");
            for (int i = 0; i < keys.size(); i++) {
                issue("kind" + i, keys.get(i));
                assertThat(sh(connect)).as(keys.get(i)).contains("TLSv1.3", "kind" + i, "Verification: OK");
                assertThat(sh("curl -sS --tls-max 1.2 --cacert root.pem https://localhost:" + server.port()
                                + "/health"))
                        .isEqualTo("{\"status\":\"ok\"}");
            }
        }
    }

    @Test
    void an_unusable_key_is_named_with_its_remedy() throws Exception {
        sh("openssl pkey -in key.pem -aes256 -passout pass:secret -out locked.pem; head -c 100 key.pem > half.pem");
        assertRefused("locked.pem", "has a passphrase");
        assertRefused("half.pem", "truncated or damaged");
        assertRefused("ca.key", "does not belong to the first certificate");
        assertRefused("ca.pem", "holds no PEM private key");
        assertRefused("none.pem", "does not exist");
    }

    private void assertRefused(String key, String cause) {
        assertThatThrownBy(() -> new CertificateFiles(folder.resolve("chain.pem"), folder.resolve(key)))
                .hasMessageContainingAll(key, cause);
    }

    @Test
    void a_command_trusts_the_ca_that_it_is_given() throws Exception {
        sh("openssl req -x509 " + NEW_EC_KEY + " -keyout other.key -out other.pem -subj /CN=other");
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
                Server server = start(database)) {
            String url = "https://localhost:" + server.port();
            assertThat(count(url, "--ca=" + folder.resolve("root.pem"))).startsWith("0: ");
            assertThat(count(url, "--database=demo")).startsWith("1: ").contains("not trusted", "--ca FILE");
            assertThat(count(url, "--ca=" + folder.resolve("other.pem"))).contains("not issued by", "other.pem");
            assertThat(count(url, "--ca=" + folder.resolve("none.pem"))).contains("none.pem: no such file");
            assertThat(count("https://127.0.0.1:" + server.port(), "--ca=" + folder.resolve("root.pem")))
                    .contains("not trusted", "--tls-name 127.0.0.1");
            assertThat(count("http://localhost:" + server.port(), "--database=demo"))
                    .contains("use https://");
        }
    }

    /** The exit code and the output of a query. */
    private static String count(String url, String option) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        return Main.run(out, out, "dql", "SELECT COUNT(*) FROM c", "--url", url, "--api-key", KEY, option) + ": "
                + text;
    }
}
