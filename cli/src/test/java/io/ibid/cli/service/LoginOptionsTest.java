package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.server.ServerOptions;
import io.ibid.server.auth.IdentityProvider;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Reading the options makes no request, so no service listens at these URLs. */
final class LoginOptionsTest {
    private static List<IdentityProvider> providers(String... arguments) {
        ServerOptions server = new ServerOptions("127.0.0.1", 0);
        CommandLine.populateCommand(new LoginOptions(), arguments).configure(server, "demo");
        return server.providers();
    }

    @Test
    void webhooks_and_issuers_combine(@TempDir Path folder) throws IOException {
        Path template = Files.writeString(
                folder.resolve("permissions.json"),
                "{\"read\":{\"queriesByCollection\":{\"orders\":[\"_id.shop IN {{shops}}\"]}}}");
        assertThat(providers(
                        "--auth-webhook=staff=http://127.0.0.1:1/login?a=b",
                        "--oidc-issuer=sso=http://127.0.0.1:1",
                        "--oidc-audience=sso=ibid",
                        "--oidc-lifetime=sso=3600",
                        "--oidc-permissions=sso=" + template))
                .extracting(IdentityProvider::name)
                .containsExactly("staff", "sso");
    }

    @Test
    void a_webhook_serves_the_databases_that_it_is_given_or_else_the_main_one() {
        List<IdentityProvider> providers = providers(
                "--auth-webhook=all=http://127.0.0.1:1",
                "--webhook-database=all=*",
                "--auth-webhook=unnamed=http://127.0.0.1:1",
                "--auth-webhook=some=http://127.0.0.1:1",
                "--webhook-database=some=north",
                "--webhook-database=some=south");
        List<String> databases = List.of("demo", "north", "south");
        assertThat(databases).allMatch(providers.getFirst()::serves);
        assertThat(databases).filteredOn(providers.get(1)::serves).containsExactly("demo");
        assertThat(databases).filteredOn(providers.getLast()::serves).containsExactly("north", "south");
    }

    @Test
    void keys_from_another_host_without_tls_need_the_option(@TempDir Path folder) throws IOException {
        Path template = Files.writeString(folder.resolve("permissions.json"), "{\"read\":{\"everything\":true}}");
        List<String> issuer = new ArrayList<>(List.of(
                "--oidc-issuer=sso=https://sso.invalid",
                "--oidc-discovery=sso=http://keys.invalid",
                "--oidc-audience=sso=ibid",
                "--oidc-permissions=sso=" + template));
        assertThatThrownBy(() -> providers(issuer.toArray(String[]::new))).hasMessageContaining("--auth-plain-http");

        issuer.add("--auth-plain-http");
        assertThat(providers(issuer.toArray(String[]::new))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --auth-webhook http://127.0.0.1:1/?key=hidden                          | must start with PROVIDER=
            --auth-webhook a=hidden                                                | must start with https://
            --auth-webhook a=http://127.0.0.1:1 --auth-webhook a=http://127.0.0.1:2 | twice
            --auth-webhook a=http://127.0.0.1:1 --auth-timeout 30                  | less than the 30 seconds
            --auth-webhook a=http://auth.invalid/hidden                            | --auth-plain-http
            --webhook-secret hidden                                                | needs --auth-webhook
            --oidc-issuer a=http://127.0.0.1:1                                     | needs --oidc-audience a=AUDIENCE
            --oidc-audience a=ibid                                                 | has no --oidc-issuer
            --oidc-discovery a=http://127.0.0.1:1/?key=hidden                      | has no --oidc-issuer
            --webhook-database a=demo                                              | has no --auth-webhook
            --dev-token=                                                           | must not be empty
            """)
    void a_mistake_is_named_without_quoting_a_secret(String arguments, String message) {
        assertThatThrownBy(() -> providers(arguments.split(" ")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hidden");
    }
}
