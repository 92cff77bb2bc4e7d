package io.ibid.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.server.RealServer;
import io.ibid.server.admission.Rate;
import io.ibid.server.filter.TrafficPolicy;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConsoleFilesTest {
    private static RealServer server;

    @BeforeAll
    static void start(@TempDir Path directory) {
        server = new RealServer(directory);
        server.call("POST", "/api/v5/databases", "{'id': 'console'}");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void the_page_has_a_strict_policy_with_a_new_nonce_each_time() {
        HttpResponse<String> page = get("/");
        String policy = header(page, "Content-Security-Policy");
        String nonce = groups("nonce=\"(\\w+)\"", page.body()).findFirst().orElseThrow();

        assertThat(policy)
                .contains("default-src 'none'", "script-src 'self' 'nonce-" + nonce + "';", "frame-ancestors 'none'")
                .doesNotContain("unsafe", "*", "http");
        assertThat(header(get("/"), "Content-Security-Policy")).doesNotContain(nonce);
        assertThat(page.body()).doesNotContain("://");
    }

    @Test
    void a_database_has_the_console_under_its_prefix_even_if_it_is_named_console() {
        assertThat(header(get("/console"), "Location")).isEqualTo("./console/");
        assertThat(header(get("/console/"), "Content-Type")).startsWith("text/html");
        assertThat(List.of("/console/main.js", "/demo/console/main.js", "/console/console/main.js"))
                .allSatisfy(path -> assertThat(get(path).body()).contains("restoreSession"));
        assertThat(server.call("GET", "/console/api/v5/whoami", null).body())
                .contains("\"database\":\"console\"", "\"isDatabaseInPath\":true");
    }

    @Test
    void nothing_else_is_served() {
        assertThat(List.of(
                        "/absent/",
                        "/absent/console/main.js",
                        "/console/absent.js",
                        "/console/index.html",
                        "/console/ConsoleFiles.class",
                        "/console/ui/",
                        "/console/ui/../main.js",
                        "/console/ui/%2e%2e/main.js",
                        "/console/../api/openapi.yaml"))
                .allSatisfy(path -> assertThat(get(path).statusCode()).as(path).isEqualTo(404));
        assertThat(server.send("POST", "/", null, "{}").statusCode()).isEqualTo(404);
    }

    @Test
    void an_unchanged_script_is_not_sent_again() throws Exception {
        HttpRequest again = HttpRequest.newBuilder(server.uri("/console/main.js"))
                .header("If-None-Match", header(get("/console/main.js"), "ETag"))
                .build();

        assertThat(server.client
                        .send(again, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(304);
    }

    @Test
    void the_files_are_compressed_for_a_client_that_accepts_it() throws Exception {
        for (String path : List.of("/console/main.js", "/console/main.css", "/console/logo.svg")) {
            HttpRequest request = HttpRequest.newBuilder(server.uri(path))
                    .header("Accept-Encoding", "gzip")
                    .build();
            try (InputStream body = new GZIPInputStream(server.client
                    .send(request, HttpResponse.BodyHandlers.ofInputStream())
                    .body())) {
                assertThat(new String(body.readAllBytes(), UTF_8)
                                .equals(get(path).body()))
                        .as(path)
                        .isTrue();
            }
        }
        assertThat(get("/console/main.css").body())
                .contains(".data-grid", ".uplot")
                .doesNotContain("@import");
    }

    @Test
    @Tag("slow")
    void the_files_neither_count_against_a_rate_limit_nor_are_refused_by_it(@TempDir Path directory) {
        TrafficPolicy oneAnHour = new TrafficPolicy(List.of(), List.of(), new Rate(1, 3_600), null);
        try (RealServer limited = new RealServer(directory, options -> options.traffic(oneAnHour))) {
            for (int expected : List.of(200, 429)) {
                assertThat(List.of("/", "/demo/", "/console/main.js", "/console/main.css", "/console/logo.svg"))
                        .allMatch(path -> limited.send("GET", path, null, null).statusCode() == 200);
                assertThat(limited.call("GET", "/api/v5/whoami", null).statusCode())
                        .isEqualTo(expected);
            }
            assertThat(limited.send("GET", "/console/absent.js", null, null).statusCode())
                    .isEqualTo(429);
        }
    }

    @Test
    void the_bundler_names_what_it_cannot_link() {
        Map.of(
                        "import { a } from './main.js';", "cycle: main.js > ui/part.js > main.js",
                        "import { a } from 'absent';", "ui/part.js imports absent",
                        "export default 1;", "export of ui/part.js: export default 1;")
                .forEach((part, message) -> {
                    Map<String, String> files = Map.of(
                            "libraries.properties", "",
                            "main.js", "import { b } from './ui/part.js';",
                            "ui/part.js", part.replace("./", "../"));
                    assertThatThrownBy(() -> Bundler.script(files::get)).hasMessageContaining(message);
                });
    }

    private static HttpResponse<String> get(String path) {
        return server.send("GET", path, null, null);
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElseThrow();
    }

    private static Stream<String> groups(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }
}
