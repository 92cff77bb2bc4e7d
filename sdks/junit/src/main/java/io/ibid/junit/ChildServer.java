package io.ibid.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** {@code ibid serve} on loopback. It stops when its input ends, so it never outlives the test's JVM. */
final class ChildServer implements AutoCloseable {
    static final String PROVIDER = "test";

    private static final String MAIN_CLASS = "io.ibid.cli.Main";
    private static final Pattern READY = Pattern.compile("^ready http=\\S*:(\\d+) ", Pattern.MULTILINE);
    private static final String ALL_RIGHTS = "{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}";

    /** The development token and the API key. */
    private final String secret = UUID.randomUUID().toString();

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final Path log;
    private final Process process;
    private int port;

    /** Starts the process. Without permissions, each user has every right. */
    ChildServer(Path folder, String databaseId, String schema, @Nullable String permissions) {
        log = folder.resolve("server.log");
        List<String> command = new ArrayList<>(program());
        command.addAll(List.of("serve", "--data=data", "--database=" + databaseId, "--stop-with-stdin"));
        command.addAll(List.of("--http=127.0.0.1:0", "--peer=127.0.0.1:0", "--drain-timeout=0"));
        command.addAll(List.of("--dev-token-file=secret", "--api-key-file=secret", "--dev-permissions=rules.json"));
        try {
            Files.writeString(folder.resolve("secret"), secret);
            Files.writeString(folder.resolve("rules.json"), permissions == null ? ALL_RIGHTS : permissions);
            if (!schema.isEmpty()) {
                Files.writeString(folder.resolve("schema.dql"), schema);
                command.add("--schema=schema.dql");
            }
            ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
            // The variables of a developer's own server could point this one at real data.
            builder.environment().keySet().removeIf(name -> name.matches("IBID_(?!JAVA_OPTIONS).*"));
            process = builder.redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            throw new ExtensionConfigurationException(
                    "@TempDatabase cannot start a server (" + e.getMessage() + "); put ibid on the PATH", e);
        }
    }

    private static List<String> program() {
        if (ClassLoader.getSystemResource(MAIN_CLASS.replace('.', '/') + ".class") == null) {
            return List.of(System.getProperty("os.name").startsWith("Windows") ? "ibid.bat" : "ibid");
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        return List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classPath, MAIN_CLASS);
    }

    void awaitReady() {
        new SyncWait("The server has not started", SyncWait.TIMEOUT.multipliedBy(2), this::log).until(() -> {
            if (!process.isAlive()) {
                throw new ExtensionConfigurationException("The server has not started: " + log());
            }
            Matcher ready = READY.matcher(log());
            port = ready.find() ? Integer.parseInt(ready.group(1)) : 0;
            return port != 0;
        });
    }

    int port() {
        return port;
    }

    String tokenOf(String user) {
        return secret + ":" + user;
    }

    List<Map<String, @Nullable Object>> execute(String statement) {
        Value body = Value.Struct.EMPTY.with("statement", Value.of(statement));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v5/store/execute"))
                .header("Authorization", "Bearer " + secret)
                .header("Content-Type", "application/json")
                .timeout(SyncWait.TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(Json.write(body)))
                .build();
        HttpResponse<String> response;
        try {
            response = http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException("The server has not responded. Its log is: " + log(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("The test was interrupted before the server had responded", e);
        }
        if (response.statusCode() != 200) {
            throw new IllegalArgumentException("The server has refused " + statement + ": " + response.body());
        }
        Value.Array items = (Value.Array) ((Value.Struct) Json.parse(response.body())).get("items");
        return items.elements().stream()
                .map(item -> PlainValues.map((Value.Struct) item))
                .toList();
    }

    private String log() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        process.getOutputStream().close();
        if (!process.waitFor(SyncWait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IllegalStateException("The server has not stopped. Its log is: " + log());
        }
    }
}
