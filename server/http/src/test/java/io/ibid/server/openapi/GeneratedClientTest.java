package io.ibid.server.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RealServer;
import io.ibid.testkit.Command;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates a Java client from a server's {@code /openapi.json} with OpenAPI Generator, and runs {@code UseClient.java}
 * with it.
 */
@Tag("long")
final class GeneratedClientTest {
    @TempDir
    Path directory;

    @Test
    void a_generated_client_works_against_the_server() throws Exception {
        Path jars = Path.of(Objects.requireNonNull(System.getProperty("ibid.openapi.generator"), "set by pom.xml"));
        String classPath = "classes" + File.pathSeparator + jars + File.separator + "*";
        try (RealServer server = new RealServer(directory.resolve("server"))) {
            // The generator first validates the document, and fails on an error in it.
            run(
                    "java",
                    List.of(
                            "-jar",
                            jars.resolve("openapi-generator-cli.jar").toString(),
                            "generate",
                            "--input-spec=" + server.uri("/openapi.json"),
                            "--generator-name=java",
                            "--library=native",
                            "--additional-properties=openApiNullable=false,useJakartaEe=true",
                            "--output=client"));

            List<String> compile = new ArrayList<>(List.of("-cp", classPath, "-d", "classes", "-encoding", "UTF-8"));
            compile.add(
                    Path.of(getClass().getResource("UseClient.java").toURI()).toString());
            try (Stream<Path> files = Files.walk(directory.resolve("client/src/main/java"))) {
                files.filter(Files::isRegularFile).forEach(file -> compile.add(file.toString()));
            }
            run("javac", compile);

            String output = run(
                    "java",
                    List.of("-cp", classPath, "UseClient", server.uri("").toString(), RealServer.KEY));

            assertThat(output.lines())
                    .containsExactly(
                            "inserted: [{number=17, shop=north}]",
                            "selected: [{note=null, price=2.5, tags=[a, 1, true]}]",
                            "invalid statement: 400 query/invalid",
                            "keys: [reports read]",
                            "read with the key: [{n=1}]",
                            "write with the key: 401 query/permission-denied",
                            "read with the revoked key: 401 authentication/failed-to-authenticate",
                            "uploaded: 300000 bytes",
                            "download is equal: true",
                            "range is equal: true",
                            "legacy count: 1");
        }
    }

    /** Runs a program of this JDK, and returns its output. */
    private String run(String program, List<String> arguments) throws IOException, InterruptedException {
        Path errors = directory.resolve("stderr");
        Command.Result result = Command.of(Command.JDK.resolve("bin").resolve(program))
                .arguments(arguments.toArray())
                .in(directory)
                .errorsTo(errors)
                .run();
        assertThat(result.code())
                .as("%s:%n%s%s", program, result.output(), Files.readString(errors))
                .isZero();
        return result.output();
    }
}
