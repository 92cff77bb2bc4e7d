package io.ibid.server.feed;

import io.ibid.core.value.Value;
import io.ibid.server.auth.ProviderClient;
import io.ibid.server.auth.WebhookSigner;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import java.net.URI;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The configuration of a {@link WebhookSink}. If it has no secret, one is generated, so every request is signed. */
final class WebhookType implements SinkType {
    static final String SECRET = "secret";

    private static final int CONCURRENCY_MAX = 64;
    private static final int SECRETS_MAX = 4;

    @Override
    public String name() {
        return "webhook";
    }

    @Override
    public Value.Struct configure(Fields requested, Role role) {
        requested.allowOnly("type", "url", SECRET, "concurrency");
        url(requested);
        if (requested.has(SECRET)) {
            secrets(requested);
        }
        return Value.Struct.builder()
                .put("type", Value.of(name()))
                .put("url", requested.get("url"))
                .put(SECRET, requested.has(SECRET) ? requested.get(SECRET) : Value.of(generateSecret()))
                .put("concurrency", Value.of(concurrency(requested)))
                .build();
    }

    @Override
    public List<String> hosts(Fields configuration) {
        URI url = url(configuration);
        int defaultPort = url.getScheme().equals("https") ? 443 : 80;
        return List.of(url.getHost() + ":" + (url.getPort() < 0 ? defaultPort : url.getPort()));
    }

    private static String generateSecret() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }

    @Override
    public List<String> secretFields() {
        return List.of("url", SECRET);
    }

    /** Omits the URL's path and query, where some services expect a secret. */
    @Override
    public Value.Struct describe(Fields configuration) {
        URI url = url(configuration);
        return Value.Struct.builder()
                .put("type", Value.of(name()))
                .put("origin", Value.of(url.getScheme() + "://" + url.getRawAuthority()))
                .put("secretCount", Value.of(secrets(configuration).size()))
                .put("concurrency", Value.of(concurrency(configuration)))
                .build();
    }

    @Override
    public Sink open(Fields configuration, FeedSource source) {
        return new WebhookSink(
                url(configuration), new WebhookSigner(secrets(configuration)), concurrency(configuration), source);
    }

    private static URI url(Fields fields) {
        return ProviderClient.parseUrl("the webhook", fields.text("url"));
    }

    private static int concurrency(Fields fields) {
        return (int) fields.number("concurrency", 1, CONCURRENCY_MAX, 1);
    }

    private static List<String> secrets(Fields fields) {
        List<Value> given =
                fields.get(SECRET) instanceof Value.Array list ? list.elements() : List.of(fields.get(SECRET));
        List<String> secrets = new ArrayList<>();
        for (Value secret : given) {
            if (secret instanceof Value.Text(String text) && !text.isBlank()) {
                secrets.add(text);
            }
        }
        if (secrets.size() < given.size() || secrets.isEmpty() || secrets.size() > SECRETS_MAX) {
            throw Fields.invalid(
                    "\"secret\" must be a string that is not blank, or a list of 1 to " + SECRETS_MAX + " of them");
        }
        return secrets;
    }
}
