package io.ibid.server.api;

import io.ibid.core.value.Value;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.Spool;
import io.ibid.server.http.StatementResponse;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The response of a legacy route: an object whose last member may be a spooled list.
 *
 * @param members all members except the list
 */
record LegacyResponse(
        int status,
        Map<String, String> headers,
        Value.Struct members,
        @Nullable Listed list) implements ApiResponse {

    record Listed(String name, int count, Spool rows) {}

    static LegacyResponse of(long commitId, Value.Struct members, @Nullable Listed list) {
        return new LegacyResponse(
                200, Map.of(StatementResponse.TRANSACTION_ID.defaultCase(), Long.toString(commitId)), members, list);
    }

    static LegacyResponse failed(Failure failure) {
        Value.Struct message = Value.Struct.builder()
                .put("message", Value.of(failure.description()))
                .build();
        return new LegacyResponse(failure.status(), failure.headers(), message, null);
    }

    @Override
    public byte[] head(Format format) {
        return list == null ? format.encode(members) : format.openList(members, list.name(), list.count());
    }

    @Override
    public @Nullable Spool rows() {
        return list == null ? null : list.rows();
    }

    @Override
    public void tail(Format format, Consumer<byte[]> pieces) {
        if (list != null) {
            format.closeList(pieces);
        }
    }
}
