package io.ibid.server.admin;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.Parameter;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import java.util.List;

/** {@code GET /api/v5/settings}: describes the system parameters. Their values are read and changed by statements. */
public final class SettingsHandler {
    private SettingsHandler() {}

    public static void list(Exchange exchange) {
        boolean isServer = exchange.database().open().options().server();
        List<Value> rows = Catalogue.all().stream()
                .map(parameter -> describe(parameter, isServer))
                .toList();
        exchange.sendJson(
                200,
                Value.Struct.builder(1).put("settings", new Value.Array(rows)).build());
    }

    private static Value describe(Parameter<?> parameter, boolean isServer) {
        String effect = switch (parameter.effect()) {
            case AT_ONCE -> "immediate";
            case AT_START -> "start";
            case NONE -> "none";
        };
        return Value.Struct.builder(4)
                .put("name", Value.of(parameter.name()))
                .put("default", isServer ? parameter.serverStandard() : parameter.standard())
                .put("values", Value.of(parameter.values()))
                .put("effect", Value.of(effect))
                .build();
    }
}
