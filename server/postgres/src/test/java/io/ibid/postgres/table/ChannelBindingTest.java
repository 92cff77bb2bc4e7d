package io.ibid.postgres.table;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connector and its commands log in only through {@link Address}, which leaves channel binding to the driver. */
@Tag("slow")
class ChannelBindingTest {
    private LocalPostgres postgres;
    private Path data;

    @BeforeEach
    void start() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        postgres = LocalPostgres.create("fsync=off");
        data = Path.of(postgres.sql("postgres", """
                CREATE ROLE by_scram LOGIN REPLICATION PASSWORD 'secret';
                CREATE ROLE by_password LOGIN REPLICATION PASSWORD 'secret';
                CREATE ROLE by_trust LOGIN REPLICATION;
                SET password_encryption = md5; CREATE ROLE by_md5 LOGIN REPLICATION PASSWORD 'secret';
                SHOW data_directory""").getFirst());
    }

    @AfterEach
    void stop() {
        if (postgres != null) {
            postgres.close();
        }
    }

    @Test
    void require_rejects_every_login_that_is_not_bound_to_the_certificate() throws Exception {
        assertUnbound("by_scram", "prefer"); // PostgreSQL has no TLS yet

        Files.writeString(data.resolve("pg_hba.conf"), """
                host all by_trust all trust
                host all by_password all password
                host all by_md5 all md5
                host all all all scram-sha-256
                """);
        restartWithTls("rsa:2048");
        address("by_scram", "require", "require").connect(false).close();
        address("by_scram", "require", "require").connect(true).close();
        for (String role : List.of("by_trust", "by_password", "by_md5")) {
            assertUnbound(role, "require");
        }

        // This signature names no hash for the binding (CVE-2026-54291).
        restartWithTls("ed25519");
        assertUnbound("by_scram", "require");

        // The driver tries again without TLS when pg_hba.conf rejects its first attempt.
        Files.writeString(data.resolve("pg_hba.conf"), "hostnossl all all all scram-sha-256\n");
        restartWithTls("rsa:2048");
        address("by_scram", "prefer", "prefer").connect(false).close();
        assertThatThrownBy(() ->
                        address("by_scram", "prefer", "require").connect(false).close())
                .isInstanceOf(SQLException.class);
    }

    /** Asserts that {@code prefer} logs in and {@code require} does not, on both kinds of connection. */
    private void assertUnbound(String role, String tlsMode) throws SQLException {
        for (boolean forReplication : List.of(false, true)) {
            address(role, tlsMode, "prefer").connect(forReplication).close();
            assertThatThrownBy(
                            () -> address(role, tlsMode, "require")
                                    .connect(forReplication)
                                    .close(),
                            "%s",
                            role)
                    .hasMessageContaining("channel_binding=require needs");
        }
    }

    private Address address(String role, String tlsMode, String binding) {
        String url = postgres.url("postgres").replace("//postgres@", "//" + role + "@");
        return new Address(new Fields(Value.Struct.builder()
                .put("postgres", Value.of(url + "?sslmode=" + tlsMode + "&channel_binding=" + binding))
                .put("password", Value.of("secret"))
                .build()));
    }

    private void restartWithTls(String keyType) throws Exception {
        postgres.stop();
        Command.of(Programs.require("openssl"))
                .arguments("req", "-x509", "-newkey", keyType, "-nodes", "-subj", "/CN=db.example")
                .arguments("-keyout", "server.key", "-out", "server.crt")
                .in(data)
                .output();
        for (String file : List.of("server.crt", "server.key")) {
            Files.setOwner(data.resolve(file), Files.getOwner(data));
        }
        Files.writeString(data.resolve("postgresql.conf"), "ssl = on\n", StandardOpenOption.APPEND);
        postgres.start();
    }
}
