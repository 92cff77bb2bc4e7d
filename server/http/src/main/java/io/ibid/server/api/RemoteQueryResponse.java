package io.ibid.server.api;

import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.ResponseRows;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.remote.PeerResponse;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Spool;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The devices' responses to a remote query, always as JSON: {@code
 * {"result":[{"peer":…,"items":[…],"warnings":[…],"totalWarningsCount":…,"elapsedMilliseconds":…,"error":{…}}],"error":{…}}}.
 */
record RemoteQueryResponse(
        @Nullable Failure failure, @Nullable Spool rows) implements ApiResponse {

    /** Encodes the responses that have arrived. A response that cannot be decoded becomes that device's error. */
    static RemoteQueryResponse of(List<PeerResponse> responses, Spool out, ParseBudget budget) {
        String separator = "";
        for (PeerResponse response : responses) {
            write(out, separator + "{\"peer\":" + Json.write(Value.of(response.peerKey())) + ",\"items\":[");
            Value.Struct.Builder rest = items(response.response(), out, budget);
            rest.put("elapsedMilliseconds", Value.of(response.elapsedMs()));
            write(out, "]," + Json.write(rest.build()).substring(1));
            separator = ",";
            budget.close();
        }
        return new RemoteQueryResponse(null, out);
    }

    /** Writes one device's rows, and returns the remaining members of its result: the warnings and the error. */
    private static Value.Struct.Builder items(RemoteResponse reply, Spool out, ParseBudget budget) {
        return switch (reply) {
            case RemoteResponse.Failed(String code, String description) -> failed(code, description);
            case RemoteResponse.Rows(byte[] body) -> {
                try {
                    ResponseRows rows = new ResponseRows(body, budget);
                    StringBuilder text = new StringBuilder(1024);
                    for (Value.Struct row = rows.next(); row != null; row = rows.next()) {
                        Json.append(text, row);
                        write(out, text.toString());
                        text.setLength(0);
                        text.append(',');
                    }
                    yield rest(
                            rows.summary().get("warnings"),
                            rows.summary().get("totalWarningsCount"),
                            Value.Struct.EMPTY);
                } catch (MalformedException e) {
                    yield failed(e.code().text(), "cannot decode the device's response: " + e.getMessage());
                }
            }
        };
    }

    private static Value.Struct.Builder failed(String code, String description) {
        return rest(Value.Array.EMPTY, Value.of(0), error(code, description));
    }

    private static Value.Struct.Builder rest(Value warnings, Value total, Value error) {
        return Value.Struct.builder()
                .put("warnings", warnings)
                .put("totalWarningsCount", total)
                .put("error", error);
    }

    private static Value.Struct error(String code, String description) {
        return Value.Struct.builder()
                .put("code", Value.of(code))
                .put("description", Value.of(description))
                .build();
    }

    private static void write(Spool out, String text) {
        out.write(utf8(text));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public int status() {
        return failure == null ? 200 : failure.status();
    }

    @Override
    public Map<String, String> headers() {
        return failure == null ? Map.of() : failure.headers();
    }

    @Override
    public byte[] head(Format format) {
        return utf8("{\"result\":[");
    }

    @Override
    public void tail(Format format, Consumer<byte[]> pieces) {
        Value.Struct error = failure == null ? Value.Struct.EMPTY : error(failure.code(), failure.description());
        pieces.accept(utf8("],\"error\":" + Json.write(error) + "}"));
    }
}
