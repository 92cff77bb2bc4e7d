package io.ibid.server.api;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.http.Format;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** {@code GET /openapi.json}: the resource {@code openapi.yaml} as JSON. */
public final class OpenApiHandler {
    private static final String RESOURCE = "openapi.yaml";

    /** Holds the JSON, which is converted at the first request so that it does not delay the start. */
    private static final class Document {
        static final byte[] JSON = json(read()).getBytes(StandardCharsets.UTF_8);
    }

    private OpenApiHandler() {}

    public static void send(Exchange exchange) {
        exchange.send(200, Format.JSON.mediaType(), Document.JSON);
    }

    private static Object read() {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema()) // has merge keys
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        try (InputStream yaml = Objects.requireNonNull(OpenApiHandler.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            return new Load(settings).loadFromInputStream(yaml);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the resource " + RESOURCE, e);
        }
    }

    /** Writes YAML nodes as JSON. Unlike {@link Value}, this keeps the order of the members. */
    private static String json(@Nullable Object node) {
        return switch (node) {
            case Map<?, ?> object ->
                object.entrySet().stream()
                        .map(member -> json(member.getKey()) + ":" + json(member.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
            case List<?> array -> array.stream().map(OpenApiHandler::json).collect(Collectors.joining(",", "[", "]"));
            case String text -> Json.write(Value.of(text));
            case null, default -> String.valueOf(node); // a number, a boolean or null
        };
    }
}
