package io.ibid.server.auth;

import static io.ibid.server.auth.FakeProvider.TIMEOUT;
import static io.ibid.server.auth.FakeProvider.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ibid.core.value.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WebhookProviderTest {
    private static final String VALID = "'userID':'ann','expirationSeconds':60,'permissions':{}";

    private final FakeProvider service = new FakeProvider();
    private final WebhookProvider webhook = service.webhook(TIMEOUT, "c2VjcmV0");

    WebhookProviderTest() throws IOException {}

    @AfterEach
    void close() {
        service.close();
    }

    private LoginException failure() {
        return catchThrowableOfType(LoginException.class, () -> webhook.authenticate("demo", "the-token"));
    }

    @Test
    void a_login_is_decided_by_a_signed_request() throws Exception {
        service.script = request -> FakeProvider.accept("ann", "north");
        Identity ann = webhook.authenticate("demo", "t\"é");

        FakeProvider.Request request = service.requests.getFirst();
        assertThat(request.body())
                .isEqualTo(
                        json("{'appID':'demo','databaseID':'demo','provider':'shops','token':'t\\'é','version':'1'}"));
        Instant sent = Instant.ofEpochSecond(Long.parseLong(request.signature().split("[=,]", -1)[1]));
        assertThat(sent).isBetween(Instant.now().minusSeconds(60), Instant.now());
        assertThat(request.signature()).isEqualTo(new WebhookSigner(List.of("c2VjcmV0")).sign(sent, request.body()));
        assertThat(ann.userId()).isEqualTo("ann");
        assertThat(ann.lifetime()).isEqualTo(Duration.ofHours(1));
        assertThat(ann.permissions().mayReadSome("orders")).isTrue();
        assertThat(ann.permissions().mayReadAll("orders")).isFalse();
    }

    @Test
    void each_secret_signs_as_base64_or_else_as_text() {
        // printf '1700000000.{}' | openssl dgst -sha256 -hmac KEY
        assertThat(new WebhookSigner(List.of("c2Vj\ncmV0\n", "not base64"))
                        .sign(Instant.ofEpochSecond(1_700_000_000), "{}"))
                .isEqualTo("t=1700000000,v1=b8569b78799ff9e3cbff0fc2d63a33a2b57f3282abd07c37ae5e8e7d79a5f163"
                        + ",v1=2e138db5a20d60bac6c16feae74a9b3844e04ccb75542924994dbdd758a17c67");
        assertThatThrownBy(() -> new WebhookSigner(List.of(" "))).hasMessageContaining("empty");
    }

    @Test
    void the_older_spellings_are_understood() throws Exception {
        service.replies(200, "{'authenticate':true," + VALID + ",'userInfo':[1],'identityServiceSignedInfo':{'a':2}}");
        Identity ann = webhook.authenticate("demo", "t");
        assertThat(Json.write(ann.clientInfo())).isEqualTo("[1]");
        assertThat(Json.write(ann.metadata())).isEqualTo("{\"a\":2}");
    }

    @Test
    void a_rejection_carries_the_client_info() {
        for (FakeProvider.Reply reply : List.of(
                new FakeProvider.Reply(200, json("{'authenticated':false,'clientInfo':7}")),
                new FakeProvider.Reply(
                        200, json("{'authenticated':true,'authenticate':false,'userInfo':7," + VALID + "}")),
                new FakeProvider.Reply(401, json("{'authenticated':true,'clientInfo':7," + VALID + "}")))) {
            service.script = request -> reply;
            LoginException rejected = failure();
            assertThat(rejected.status().code()).isEqualTo(401);
            assertThat(Json.write(rejected.clientInfo())).isEqualTo("7");
        }
        service.replies(403, "Forbidden");
        assertThat(failure().status().code()).isEqualTo(401);
    }

    @Test
    void a_bad_response_is_reported_without_secrets() throws Exception {
        String yes = "{'authenticated':true," + VALID;
        Map.of(
                        "<html>the-token",
                        "not a JSON object",
                        "[]",
                        "not a JSON object",
                        "{" + VALID + "}",
                        "\"authenticated\"",
                        "{'authenticated':'true'," + VALID + "}",
                        "\"authenticated\"",
                        yes.replace("'ann'", "''") + "}",
                        "\"userID\"",
                        yes.replace("60", "-1") + "}",
                        "\"expirationSeconds\"",
                        yes.replace("60", "4294967296") + "}",
                        "\"expirationSeconds\"",
                        yes.replace("{}", "null") + "}",
                        "\"permissions\"",
                        yes.replace("{}", "{'read':{'queriesByCollection':{'c':['owner == 1']}}}") + "}",
                        "owner",
                        yes + ",'identityServiceMetadata':3}",
                        "\"identityServiceMetadata\"")
                .forEach((body, cause) -> {
                    service.replies(200, body);
                    assertUnavailable(cause);
                });
        service.replies(500, yes + "}");
        assertUnavailable("HTTP status 500");
        service.replies(307, yes + "}");
        assertUnavailable("redirects are not followed");
        service.script = request -> {
            throw new IOException("closing");
        };
        assertUnavailable("closed the connection");
        assertThat(service.requests).allMatch(request -> request.path().equals("/hook"));

        service.replies(200, yes + "}");
        assertThat(webhook.authenticate("demo", "t").userId()).isEqualTo("ann");
        service.close();
        assertUnavailable("cannot be reached");
    }

    private void assertUnavailable(String cause) {
        LoginException failure = failure();
        assertThat(failure.status().code()).isEqualTo(503);
        assertThat(failure.getMessage())
                .contains("the webhook of provider \"shops\"", cause, "try again")
                .doesNotContain("the-token", "hidden", "127.0.0.1");
    }

    @Test
    void an_unusable_url_is_refused_without_quoting_it() {
        for (String url :
                List.of("hidden", "ftp://localhost/hidden", "http://a:hidden@localhost/", "http://localhost/ hidden")) {
            assertThatThrownBy(() -> new WebhookProvider("shops", url, new WebhookSigner(List.of()), TIMEOUT))
                    .hasMessageContaining("the URL of the webhook")
                    .hasMessageNotContaining("hidden");
        }
    }

    @Test
    void a_webhook_is_not_asked_about_a_database_that_it_was_not_given() throws Exception {
        service.script = request -> FakeProvider.accept("ann", "north");
        WebhookProvider limited =
                new WebhookProvider("shops", service.url(), new WebhookSigner(List.of()), TIMEOUT, List.of("demo"));
        assertThatThrownBy(() -> limited.authenticate("other", "token")).hasMessageContaining("--webhook-database");
        assertThat(service.requests).isEmpty();
        assertThat(limited.authenticate("demo", "token").userId()).isEqualTo("ann");
    }
}
