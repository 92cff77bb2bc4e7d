package io.ibid.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RealServer;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
    void an_unchanged_module_is_not_sent_again() throws Exception {
        HttpRequest again = HttpRequest.newBuilder(server.uri("/console/main.js"))
                .header("If-None-Match", header(get("/console/main.js"), "ETag"))
                .build();

        assertThat(server.client
                        .send(again, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(304);
    }

    @Test
    @Tag("slow")
    void every_library_of_the_import_map_is_there_with_all_that_it_imports() {
        String page = get("/").body();
        Deque<String> pending =
                new ArrayDeque<>(groups("\"\\.(/console/lib/.*?)\"", page).toList());
        groups("@import '\\.\\.(.*?)'", get("/console/admin/view.css").body())
                .forEach(path -> pending.add("/console" + path));
        Set<String> seen = new HashSet<>(pending);
        assertThat(pending).isNotEmpty();

        while (!pending.isEmpty()) {
            String path = pending.pop();
            HttpResponse<String> file = get(path);
            assertThat(file.statusCode()).as(path).isEqualTo(200);
            for (String name : groups("(?m)^(?:import|export)\\b(?:[^;'\"]*from)? ?['\"](.+?)['\"]", file.body())
                    .toList()) {
                String imported = URI.create(path).resolve(name).getPath();
                if (!name.startsWith(".")) {
                    assertThat(page).as("the import map, for %s", path).contains("\"" + name + "\":");
                } else if (seen.add(imported)) {
                    pending.add(imported);
                }
            }
        }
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
