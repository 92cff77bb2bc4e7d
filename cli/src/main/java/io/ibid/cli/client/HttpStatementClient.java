package io.ibid.cli.client;

import io.ibid.cli.client.StatementClient.Watch;
import io.ibid.cli.client.StatementClient.WatchListener;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.threshold.ServerThreshold;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.file.TransferThreshold;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs statements through {@code POST /api/v5/store/execute}, which servers and peers with an HTTP port serve. */
public final class HttpStatementClient implements StatementClient {
    private static final long POLL_MS = 1_000;

    private final ApiClient api;

    /** Closing this client closes {@code api}. */
    public HttpStatementClient(ApiClient api) {
        this.api = api;
    }

    @Override
    public StatementResult execute(String statement, Value.Struct arguments, Cancellation cancellation) {
        Value.Struct body = Value.Struct.builder()
                .put("statement", Value.of(statement))
                .put("args", arguments)
                .build();
        HttpResponse<InputStream> response = api.send(post(body).header("Accept", "application/json"), cancellation);
        if (response.statusCode() != 200) {
            throw api.rejection(response);
        }
        try {
            HttpResult result = new HttpResult(new Envelope(response.body(), cancellation));
            result.requireSuccess();
            return result;
        } catch (CommandFailure failure) {
            ApiClient.abort(response);
            throw failure;
        }
    }

    /**
     * Builds the request. The body is JSON, or CBOR where JSON would lose a binary value or exceed the server's limit
     * with its escapes.
     */
    private HttpRequest.Builder post(Value.Struct body) {
        byte[] json = Json.write(body).getBytes(StandardCharsets.UTF_8);
        boolean isCbor = holdsBinary(body) || ServerThreshold.HTTP_BODY_BYTES.isExceededBy(json.length);
        return api.request("store/execute")
                .header("Content-Type", isCbor ? "application/cbor" : "application/json")
                .POST(BodyPublishers.ofByteArray(isCbor ? Cbor.encode(body) : json));
    }

    private static boolean holdsBinary(Value value) {
        return switch (value) {
            case Value.Binary binary -> true;
            case Value.Array array -> array.elements().stream().anyMatch(HttpStatementClient::holdsBinary);
            case Value.Struct struct -> IntStream.range(0, struct.size()).anyMatch(i -> holdsBinary(struct.value(i)));
            default -> false;
        };
    }

    @Override
    public @Nullable FieldShape definitionOf(String collection) {
        return schema(new Cancellation()).collections().get(collection);
    }

    @Override
    public @Nullable Content openAttachment(AttachmentId id) {
        HttpResponse<InputStream> response = api.send(api.request("attachments/" + id), new Cancellation());
        if (response.statusCode() == 404) {
            ApiClient.abort(response);
            return null;
        }
        if (response.statusCode() != 200) {
            throw api.rejection(response);
        }
        long length = response.headers()
                .firstValueAsLong("Content-Length")
                .orElseThrow(() ->
                        CommandFailure.failure("the response with the attachment " + id + " has no Content-Length"));
        return new Content(length, response.body());
    }

    @Override
    public @Nullable HeldBlob addAttachment(InputStream content) {
        HttpRequest.Builder request = api.request("attachments/upload")
                .header("Content-Type", "application/octet-stream")
                .POST(BodyPublishers.ofInputStream(() -> content));
        HttpResponse<InputStream> response = api.send(request, new Cancellation());
        if (response.statusCode() != 200) {
            throw CommandFailure.failure(
                    "cannot upload an attachment: " + api.rejection(response).getMessage());
        }
        try (InputStream token = response.body()) {
            token.readNBytes(
                    ApiClient.PROBLEM_BYTES_MAX); // a response that was read to its end leaves the connection usable
        } catch (IOException broken) {
            throw api.unanswered(broken);
        }
        return null;
    }

    /** Checks the server's limit. If the key may not ask for it, the default is assumed. */
    @Override
    public @Nullable String attachmentRejection(long length) {
        long limit = whoAmI().get("maxAttachmentBytes") instanceof Value.Int(long bytes)
                ? bytes
                : TransferThreshold.UPLOAD_BYTES.value();
        return length <= limit
                ? null
                : "the server accepts " + Count.bytes(limit)
                        + " over HTTP (--max-attachment); import the archive with --data";
    }

    @Override
    public Permissions uploaderPermissions() {
        Value.Struct self = whoAmI();
        // Only the server can check the rights that it has not listed.
        return self.get("permissions") instanceof Value.Struct permissions
                        && !self.get("hasFurtherPermissions").equals(Value.TRUE)
                ? Permissions.parse(permissions)
                : Permissions.ALL;
    }

    private Value.Struct whoAmI() {
        return Objects.requireNonNullElse(api.getIfAvailable("whoami"), Value.Struct.EMPTY);
    }

    @Override
    public Watch watch(String statement, Value.Struct arguments, WatchListener listener) {
        PollingWatch watch = new PollingWatch(() -> execute(statement, arguments), POLL_MS, listener);
        watch.start();
        return watch;
    }

    @Override
    public DeclaredSchema schema(Cancellation cancellation) {
        return schemaOf(api.object(api.send(api.request("schema"), cancellation)));
    }

    private static DeclaredSchema schemaOf(Value.Struct response) {
        return response.get("text") instanceof Value.Text(String text) ? Schemas.parse(text) : DeclaredSchema.NONE;
    }

    @Override
    public String place() {
        return api.origin();
    }

    @Override
    public long watchIntervalMs() {
        return POLL_MS;
    }

    @Override
    public void close() {
        api.close();
    }
}
