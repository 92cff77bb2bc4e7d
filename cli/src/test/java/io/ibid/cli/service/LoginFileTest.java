package io.ibid.cli.service;

import io.ibid.cli.Main;
import io.ibid.runtime.login.Logins;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LoginFileTest {
    @Test
    @Tag("long")
    void a_peer_reads_its_login_file_again_for_each_login(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("login"), Logins.DEVELOPMENT + ":outdated\n");
        Path log = folder.resolve("peer.log");
        Wait wait = Wait.explained(() -> Files.readString(log));
        try (ServerWithLogins server = new ServerWithLogins(folder, List.of("--dev-token=fresh"))) {
            Process peer = Command.java(Main.class, "-XX:TieredStopAtLevel=1")
                    .arguments("peer", "--data", folder.resolve("peer"), "--database", "demo")
                    .arguments("--connect", server.url(), "--login-file", file)
                    .outputTo(log)
                    .start();
            try {
                wait.untilTrue(() -> Files.readString(log).contains("does not match"));
                Files.writeString(file, "");
                wait.untilTrue(() -> Files.readString(log).contains("using the previous content"));
                Files.writeString(file, Logins.DEVELOPMENT + ":fresh\n");
                wait.untilTrue(server::hasDevice);
            } finally {
                peer.destroyForcibly().waitFor();
            }
        }
    }
}
