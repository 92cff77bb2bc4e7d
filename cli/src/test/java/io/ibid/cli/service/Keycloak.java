package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A real Keycloak on loopback, with the realm {@code chain}. Maven fetches it, 170 MB, when it is first started. */
final class Keycloak implements AutoCloseable {
    static final String VERSION = "26.7.3";

    private static final String PASSWORD = "password-of-this-test";

    /** The client has the mappers of the guide's recipe. */
    private static final String REALM = """
            {"realm": "chain", "enabled": true,
             "groups": [{"name": "north"}, {"name": "south"}],
             "clients": [{"clientId": "till", "publicClient": true, "directAccessGrantsEnabled": true, "protocolMappers": [
               {"name": "audience", "protocol": "openid-connect", "protocolMapper": "oidc-audience-mapper",
                "config": {"included.custom.audience": "ibid", "access.token.claim": "true"}},
               {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
                "config": {"claim.name": "groups", "full.path": "false", "access.token.claim": "true"}}]}]}""";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;
    private final Path log;
    private final Process process;

    /** Call {@link #awaitStart} next. */
    Keycloak(Path folder) throws IOException, InterruptedException {
        Path home = unpack(folder);
        Files.writeString(Files.createDirectories(home.resolve("data/import")).resolve("chain-realm.json"), REALM);
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        url = "http://127.0.0.1:" + port;
        log = folder.resolve("keycloak.log");
        process = Command.of(home.resolve("bin/kc.sh"), "start-dev", "--import-realm")
                .arguments("--cache=local", "--http-host=127.0.0.1", "--http-port=" + port)
                .with("JAVA_HOME", Command.JDK)
                .with("JAVA_OPTS", "-Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
                .with("KC_BOOTSTRAP_ADMIN_USERNAME", "admin")
                .with("KC_BOOTSTRAP_ADMIN_PASSWORD", PASSWORD)
                .outputTo(log)
                .start();
    }

    private static Path unpack(Path folder) throws IOException, InterruptedException {
        Command.of(Programs.require("mvn"), "-B", "-q", "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy")
                .arguments("-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":tar.gz")
                .arguments("-DoutputDirectory=" + folder)
                .with("JAVA_HOME", Command.JDK)
                .in(folder)
                .output();
        Command.of("tar", "-xzf", "keycloak-quarkus-dist-" + VERSION + ".tar.gz")
                .in(folder)
                .output();
        return folder.resolve("keycloak-" + VERSION);
    }

    void awaitStart() {
        Wait.explained(() -> Files.readString(log))
                .everyMs(1_000)
                .atMost(Duration.ofMinutes(15))
                .untilTrue(() -> {
                    assertThat(process.isAlive())
                            .as(() -> "Keycloak has exited: " + readLog())
                            .isTrue();
                    return readLog().contains("Listening on") && respondsWithKeys();
                });
    }

    private String readLog() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private boolean respondsWithKeys() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(issuer() + "/protocol/openid-connect/certs"))
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode() == 200;
    }

    String issuer() {
        return url + "/realms/chain";
    }

    /** Returns the user's id. */
    String addUser(String name) throws IOException, InterruptedException {
        admin("POST", "/users", """
                {"username": "%1$s", "enabled": true, "email": "%1$s@example.com", "firstName": "%1$s", "lastName": "Test",
                 "credentials": [{"type": "password", "value": "%2$s"}]}""".formatted(name, PASSWORD));
        return firstId("/users?exact=true&username=" + name);
    }

    void setMembership(String userId, String group, boolean isMember) throws IOException, InterruptedException {
        admin(isMember ? "PUT" : "DELETE", "/users/" + userId + "/groups/" + firstId("/groups?search=" + group), null);
    }

    /** Makes a new key the one that signs, and deletes the realm's first RSA key if it is still there. */
    void replaceKey(String generator, String algorithm) throws IOException, InterruptedException {
        admin("POST", "/components", """
                {"name": "new-%1$s", "providerId": "%1$s", "providerType": "org.keycloak.keys.KeyProvider",
                 "config": {"priority": ["200"]}}""".formatted(generator));
        admin("PUT", "", "{\"defaultSignatureAlgorithm\": \"" + algorithm + "\"}");
        for (String id : ids("/components?name=rsa-generated")) {
            admin("DELETE", "/components/" + id, null);
        }
    }

    String accessToken(String user) throws IOException, InterruptedException {
        return token(issuer(), "till", user);
    }

    private String token(String realmUrl, String clientId, String user) throws IOException, InterruptedException {
        String form = "grant_type=password&client_id=" + clientId + "&username=" + user + "&password=" + PASSWORD;
        String response = send(HttpRequest.newBuilder(URI.create(realmUrl + "/protocol/openid-connect/token"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(BodyPublishers.ofString(form)));
        return text(Json.parse(response), "access_token");
    }

    private String firstId(String path) throws IOException, InterruptedException {
        return ids(path).getFirst();
    }

    private List<String> ids(String path) throws IOException, InterruptedException {
        return ((Value.Array) Json.parse(admin("GET", path, null)))
                .elements().stream().map(resource -> text(resource, "id")).toList();
    }

    private static String text(Value object, String field) {
        return ((Value.Text) ((Value.Struct) object).get(field)).value();
    }

    private String admin(String method, String path, @Nullable String json) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url + "/admin/realms/chain" + path))
                .header("Authorization", "Bearer " + token(url + "/realms/master", "admin-cli", "admin"))
                .header("Content-Type", "application/json")
                .method(method, json == null ? BodyPublishers.noBody() : BodyPublishers.ofString(json)));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s: %s", response, response.body())
                .isBetween(200, 204);
        return response.body();
    }

    @Override
    public void close() {
        client.shutdownNow();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
