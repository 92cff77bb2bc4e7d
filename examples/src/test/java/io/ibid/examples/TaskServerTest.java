package io.ibid.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** A Spring Boot application and {@code ./ibid serve} hold the same tasks. */
@Tag("long")
class TaskServerTest {
    private static final String KEY = "a-key-for-this-test";

    private static final String TOKEN = "for-developers";

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    private Process server;
    private String url;

    @BeforeEach
    void serve() throws Exception {
        server = Command.java("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
                .arguments("-cp", System.getProperty("java.class.path"), "io.ibid.cli.Main", "serve")
                .arguments("--data", folder.resolve("server"), "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0")
                .arguments("--api-key", KEY, "--dev-token", TOKEN)
                .errorsTo(folder.resolve("server.err"))
                .start();
        String ready =
                new BufferedReader(new InputStreamReader(server.getInputStream(), StandardCharsets.UTF_8)).readLine();
        assertThat(ready).startsWith("ready http=http://127.0.0.1:");
        url = ready.replaceFirst("ready http=(\\S+).*", "$1");
    }

    @AfterEach
    void end() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    private ConfigurableApplicationContext start() {
        return SpringApplication.run(
                TaskServer.class,
                "--spring.main.banner-mode=off",
                "--server.port=0",
                "--server.address=127.0.0.1",
                "--ditto.url=" + url,
                "--ditto.token=" + TOKEN,
                "--ditto.directory=" + folder.resolve("app"));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        var answer =
                client.send(request.header("Content-Type", "application/json").build(), BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private static HttpRequest.Builder request(ConfigurableApplicationContext app, String path) {
        String port = app.getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private String atTheServer(String statement) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url + "/api/v5/store/execute"))
                .header("Authorization", "Bearer " + KEY)
                .POST(HttpRequest.BodyPublishers.ofString("{\"statement\": \"" + statement + "\"}")));
    }

    private static void await(String text, Callable<String> answer) {
        Wait.until(answer, now -> now.contains(text));
    }

    @Test
    void an_application_of_the_quick_start_works_against_a_server_of_ours() throws Exception {
        try (ConfigurableApplicationContext app = start()) {
            await("true", () -> send(request(app, "/online")));
            send(request(app, "/tasks")
                    .POST(HttpRequest.BodyPublishers.ofString("{\"id\":\"1\",\"title\":\"milk\",\"done\":false}")));
            await("\"title\":\"milk\"", () -> atTheServer("SELECT * FROM tasks"));
            atTheServer("INSERT INTO tasks DOCUMENTS ({'_id': '2', 'title': 'bread', 'done': true})");
            await(
                    "[{\"id\":\"2\",\"title\":\"bread\",\"done\":true},{\"id\":\"1\",\"title\":\"milk\",\"done\":false}]",
                    () -> send(request(app, "/tasks")));
        }
        try (Ditto closed = DittoFactory.create(new DittoConfig.Builder("demo")
                        .persistenceDirectory(folder.resolve("app"))
                        .build());
                DittoQueryResult tasks = closed.store.execute("SELECT * FROM tasks")) {
            assertThat(tasks.getItems()).hasSize(2);
        }
        server.toHandle().destroy(); // SIGTERM
        assertThat(server.waitFor(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).isZero();
    }
}
