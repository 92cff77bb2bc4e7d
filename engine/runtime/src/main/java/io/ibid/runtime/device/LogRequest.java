package io.ibid.runtime.device;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A server's request for the log of a device: a time in {@code log_requests.device_logs.requested_at} of the device's
 * document in {@code __small_peer_info}. The response stands beside it: {@code logs}, an attachment, and
 * {@code answered}, the time of the request. A request is open while the two times differ, so it is answered once,
 * whatever the clocks say and however often the process starts.
 */
public record LogRequest(Value requestedAt) {
    public static final String READ =
            "SELECT log_requests.device_logs AS asked FROM __small_peer_info WHERE _id = :device";
    public static final String ANSWER = "UPDATE __small_peer_info SET log_requests.device_logs.answered = :asked,"
            + " log_requests.device_logs.uploaded_at = :now, log_requests.device_logs.logs = :logs WHERE _id = :device";

    public static Value.Struct readArguments(String peerKey) {
        return Value.Struct.builder().put("device", Value.of(peerKey)).build();
    }

    /** The open request in the row of {@link #READ}, or null. */
    public static @Nullable LogRequest of(@Nullable ResultRow row) {
        if (row == null || !(row.value().get("asked") instanceof Value.Struct logs)) {
            return null;
        }
        Value asked = logs.get("requested_at");
        if (asked.equals(Value.MISSING) || asked.equals(Value.NULL) || asked.equals(logs.get("answered"))) {
            return null;
        }
        return new LogRequest(asked);
    }

    /** The arguments of {@link #ANSWER}, for an archive that is gzip of JSON lines. */
    public Value.Struct answerArguments(String peerKey, AttachmentId archive, long length) {
        String now = Instant.now().toString();
        Value.Struct metadata = Value.Struct.builder()
                .put("name", Value.of("logs-" + now.replace(':', '-') + ".jsonl.gz"))
                .build();
        return Value.Struct.builder()
                .put("device", Value.of(peerKey))
                .put("asked", requestedAt)
                .put("now", Value.of(now))
                .put("logs", AttachmentToken.of(archive, length, metadata))
                .build();
    }
}
