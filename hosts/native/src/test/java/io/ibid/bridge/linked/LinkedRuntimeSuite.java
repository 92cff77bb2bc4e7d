package io.ibid.bridge.linked;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ibid.bridge.CPrograms;
import io.ibid.bridge.calls.CTargetSuite;
import io.ibid.bridge.image.TestAuthority;
import io.ibid.core.value.Json;
import io.ibid.testkit.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the cases of {@code linked_test.c} that hold for a linked runtime on every system. */
public abstract class LinkedRuntimeSuite extends CTargetSuite {
    @TempDir
    protected Path folder;

    private Path program;

    /** Returns the unpacked archive. */
    protected abstract Path archive();

    /** Copies the library and its runtime beside a program, which gives their files new times. */
    protected void shipBeside(Path executable) throws IOException, InterruptedException {
        if (!Files.exists(executable.resolveSibling("ibid-runtime"))) {
            Command.of("cp", "-R", archive() + "/lib/.", executable.resolveSibling("."))
                    .output();
        }
    }

    @BeforeAll
    protected void compileCases(@TempDir Path app) throws Exception {
        program = target().compile(CPrograms.MODULE.resolve("src/test/c/linked_test.c"), app.resolve("app"));
    }

    protected Command command(String name) throws Exception {
        return target().command(program)
                .arguments(name)
                .in(folder)
                .without("SSL_CERT_FILE")
                .without("SSL_CERT_DIR");
    }

    /** Installs the program in a subfolder, and returns the command for a case. */
    protected Command installedIn(String subfolder, String name) throws Exception {
        Path copy = Files.createDirectories(folder.resolve(subfolder)).resolve(program.getFileName());
        shipBeside(Files.copy(program, copy));
        return target().command(copy).arguments(name).in(folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Küche & 100% #1", "Касса 收银 🍳"})
    protected void aCopyUnderAnyNameUsesItsClassArchive(String name) throws Exception {
        Command command =
                installedIn(name, "write_and_read").with("IBID_RUNTIME_OPTIONS", "-Xlog:class+load:file=classes.log");
        assertThat(command.in(folder.resolve(name)).output()).isEmpty();
        assertThat(Files.readAllLines(folder.resolve(name).resolve("classes.log")))
                .filteredOn(line -> line.contains(" io.ibid.runtime.Engine "))
                .singleElement()
                .asString()
                .contains("shared objects file");
    }

    @Test
    protected void aMissingRuntimeIsNamed() throws Exception {
        Command command = installedIn("Касса", "print_failed_start");
        Files.move(folder.resolve("Касса/ibid-runtime"), folder.resolve("elsewhere"));
        assertThat(Json.write(Json.parse(command.output()))).contains("Касса/ibid-runtime/", "beside the library");
    }

    @Test
    protected void aDamagedRuntimeIsAnError() throws Exception {
        Command command = installedIn("app", "print_failed_start");
        Files.writeString(folder.resolve("app/ibid-runtime/lib/modules"), "cut");
        assertThat(command.output()).contains("ibid-runtime", "damaged");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xnonsense", "-Xmx900000g"})
    protected void aFailedStartDoesNotEndTheApp(String option) throws Exception {
        assertThat(command("print_failed_start")
                        .with("IBID_RUNTIME_OPTIONS", option)
                        .output())
                .contains("The runtime could not start");
    }

    @Test
    protected void theVariablesOfAnotherJavaAreIgnoredAndKept() throws Exception {
        Command command = command("print_variable_of_child")
                .with("JAVA_TOOL_OPTIONS", "-javaagent:absent.jar")
                .with("_JAVA_OPTIONS", "-XX:+UseG1GC")
                .with("JAVA_HOME", "absent")
                .with("CLASSPATH", "absent");
        assertThat(command.output().strip()).isEqualTo("-javaagent:absent.jar");
    }

    @Test
    protected void aServerIsTrustedOnlyWithItsAuthority() throws Exception {
        TestAuthority authority = TestAuthority.create(folder, "shop");
        Path file = Files.writeString(folder.resolve("Касса.pem"), authority.pem());
        assertThat(trusts(command("print_login"), authority)).isFalse();
        assertThat(trusts(command("print_login").with("SSL_CERT_FILE", target().nameOf(file)), authority))
                .isTrue();
    }

    /** Returns whether a login reaches a server with this certificate. Otherwise its error must name the certificate. */
    protected static boolean trusts(Command login, TestAuthority authority) throws Exception {
        AtomicBoolean isReached = new AtomicBoolean();
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(authority.serverContext()));
        server.createContext("/", exchange -> {
            isReached.set(true);
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        server.start();
        try {
            String answer = login.with(
                            "SERVER", "https://127.0.0.1:" + server.getAddress().getPort())
                    .output();
            assertThat(isReached.get() || answer.contains("certificat"))
                    .as(answer)
                    .isTrue();
            return isReached.get();
        } finally {
            server.stop(0);
        }
    }

    @Test
    protected void theArchiveHasItsLicencesAndNoLinks() throws Exception {
        assertThat(archive().resolve("licenses/openjdk/java.base/LICENSE")).isNotEmptyFile();
        assertThat(archive().resolve("licenses/README.md"))
                .content()
                .contains("OpenJDK 2", "RE2/J")
                .doesNotContain("@");
        try (Stream<Path> files = Files.walk(archive())) {
            assertThat(files).noneMatch(Files::isSymbolicLink);
        }
    }
}
