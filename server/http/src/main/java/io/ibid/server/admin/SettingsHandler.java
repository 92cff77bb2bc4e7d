package io.ibid.server.admin;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.Parameter;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;

/** {@code GET /api/v5/settings}: describes the system parameters. Their values are read and changed by statements. */
public final class SettingsHandler {
    private static final Pattern MARKDOWN_LINK = Pattern.compile("\\[([^]]+)]\\([^)]+\\)");

    private SettingsHandler() {}

    public static void list(Exchange exchange) {
        boolean isServer = exchange.database().open().options().server();
        Properties descriptions = readDescriptions();
        List<Value> rows = Catalogue.all().stream()
                .map(parameter -> describe(parameter, descriptions.getProperty(parameter.name(), ""), isServer))
                .toList();
        exchange.sendJson(
                200,
                Value.Struct.builder(1).put("settings", new Value.Array(rows)).build());
    }

    static Properties readDescriptions() {
        try (InputStream in = SettingsHandler.class.getResourceAsStream("settings.properties")) {
            Properties descriptions = new Properties();
            descriptions.load(new InputStreamReader(Objects.requireNonNull(in), StandardCharsets.UTF_8));
            return descriptions;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the descriptions of the settings", e);
        }
    }

    private static Value describe(Parameter<?> parameter, String description, boolean isServer) {
        String effect = switch (parameter.effect()) {
            case AT_ONCE -> "immediate";
            case AT_START -> "start";
            case NONE -> "none";
        };
        return Value.Struct.builder(5)
                .put("name", Value.of(parameter.name()))
                .put("description", Value.of(MARKDOWN_LINK.matcher(description).replaceAll("$1")))
                .put("default", isServer ? parameter.serverStandard() : parameter.standard())
                .put("values", Value.of(parameter.values()))
                .put("effect", Value.of(effect))
                .build();
    }
}
