package io.ibid.server.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.server.openapi.ApiDocument.Operation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * A client that knows only a server's OpenAPI document. It builds requests from the examples, and checks each response
 * against the document.
 */
final class DocumentClient implements AutoCloseable {
    static final String JSON = "application/json";
    static final String CBOR = "application/cbor";
    private static final String FORM = "multipart/form-data";
    private static final String BOUNDARY = "boundary";

    final ApiDocument document;
    private final String origin;
    private final ObjectMapper mapper = new ObjectMapper();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    DocumentClient(int port) throws IOException, InterruptedException {
        this.origin = "http://127.0.0.1:" + port;
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(origin + "/openapi.json")).build();
        this.document = new ApiDocument(
                mapper.readTree(http.send(request, BodyHandlers.ofString()).body()));
    }

    /** One request, without a credential, for each example of each media type of the body. */
    List<HttpRequest.Builder> examples(Operation operation) {
        if (!operation.node().has("requestBody")) {
            return List.of(withoutBody(operation));
        }
        List<HttpRequest.Builder> requests = new ArrayList<>();
        for (Map.Entry<String, JsonNode> media :
                operation.node().at("/requestBody/content").properties()) {
            List<JsonNode> bodies = ApiDocument.examples(media.getValue());
            assertThat(bodies).as("examples of %s", operation).isNotEmpty();
            for (JsonNode body : bodies) {
                document.assertValid(media.getValue().required("schema"), body, "an example of " + operation);
                requests.add(withBody(operation, media.getKey(), body));
            }
        }
        return requests;
    }

    /** A request with each parameter that has an example. */
    HttpRequest.Builder withoutBody(Operation operation) {
        HttpRequest.Builder request = HttpRequest.newBuilder().method(operation.method(), BodyPublishers.noBody());
        String path = operation.path();
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (JsonNode reference : operation.node().path("parameters")) {
            JsonNode parameter = document.resolve(reference);
            if (parameter.has("example")) {
                String name = parameter.required("name").asText();
                String value = parameter.get("example").asText();
                switch (parameter.required("in").asText()) {
                    case "path" -> path = path.replace("{" + name + "}", value);
                    case "query" -> query.add(name + "=" + value);
                    default -> request.header(name, value);
                }
            }
        }
        return request.uri(URI.create(origin + path + query));
    }

    HttpRequest.Builder withBody(Operation operation, String mediaType, JsonNode body) {
        byte[] bytes = switch (mediaType) {
            case JSON -> body.toString().getBytes(UTF_8);
            case CBOR -> Cbor.encode(Json.parse(body.toString()));
            case FORM -> form(body).getBytes(UTF_8);
            default -> body.asText().getBytes(UTF_8);
        };
        return withoutBody(operation)
                .header("Content-Type", mediaType.equals(FORM) ? FORM + "; boundary=" + BOUNDARY : mediaType)
                .method(operation.method(), BodyPublishers.ofByteArray(bytes));
    }

    private static String form(JsonNode fields) {
        StringBuilder form = new StringBuilder();
        fields.forEachEntry(
                (name, value) -> form.append("--%s\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\n%s\r\n"
                        .formatted(BOUNDARY, name, value.asText())));
        return form + "--" + BOUNDARY + "--\r\n";
    }

    /**
     * Sends a request, and asserts that the response has this status, that the operation lists the status, and that the
     * headers and the body are as described there.
     *
     * @return the body; the first event of a stream; a string if it is no JSON or CBOR
     */
    JsonNode expect(int status, Operation operation, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        HttpResponse<InputStream> response = http.send(request.build(), BodyHandlers.ofInputStream());
        String mediaType =
                response.headers().firstValue("Content-Type").orElse("").split(";")[0];
        JsonNode body = read(response, mediaType);
        String subject = "the response " + response.statusCode() + " to " + operation;
        assertThat(response.statusCode()).as("%s: %s", subject, body).isEqualTo(status);

        JsonNode described = document.resolve(operation.node().requiredAt("/responses/" + status));
        described.path("headers").forEachEntry((name, header) -> {
            if (document.resolve(header).path("required").asBoolean()) {
                assertThat(response.headers().firstValue(name))
                        .as("%s of %s", name, subject)
                        .isPresent();
            }
        });
        if (described.has("content")) {
            JsonNode media = described.get("content").required(mediaType);
            JsonNode schema = media.has("x-event-schema") ? media.get("x-event-schema") : media.required("schema");
            document.assertValid(schema, body, subject);
            ApiDocument.examples(media)
                    .forEach(example -> document.assertValid(schema, example, "an example of " + subject));
        } else {
            assertThat(body.asText()).as(subject).isEmpty();
        }
        return body;
    }

    private JsonNode read(HttpResponse<InputStream> response, String mediaType) throws IOException {
        try (InputStream in = response.body()) {
            return switch (mediaType) {
                case JSON -> mapper.readTree(in);
                case CBOR -> mapper.readTree(Json.write(Cbor.decode(in.readAllBytes())));
                case "text/event-stream" ->
                    mapper.readTree(new BufferedReader(new InputStreamReader(in, UTF_8))
                            .readLine()
                            .replaceFirst("^data: ", ""));
                default -> mapper.valueToTree(new String(in.readAllBytes(), UTF_8));
            };
        }
    }

    /** Throws unless the server responds with 101. */
    void openWebSocket(Operation operation) {
        http.newWebSocketBuilder()
                .buildAsync(URI.create(origin.replace("http:", "ws:") + operation.path()), new WebSocket.Listener() {})
                .join()
                .abort();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
