package io.ibid.core.query.explain;

import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** The profile of one execution, which is built when the execution is done. */
public final class Profile {
    private final Limits limits;
    private final String text;
    private final long startNs;

    public Profile(Limits limits, String text) {
        this.limits = limits;
        this.text = text;
        this.startNs = limits.nanoTime();
    }

    /**
     * Returns the profile as a result row.
     *
     * @param queryType the kind of statement, such as {@code select} or {@code insert}
     * @param rows the number of result rows
     * @param planNs the time that choosing the plan took
     */
    public ResultRow row(String queryType, List<Operator> operators, long rows, long planNs) {
        Limits.Origin origin = limits.origin();
        long elapsedNs = origin.parseNs() + limits.nanoTime() - startNs;
        byte[] seed = (text + '\n' + limits.nowMs() + '\n' + startNs).getBytes(StandardCharsets.UTF_8);
        Value.Struct times = Value.Struct.builder()
                .put("elapsed", Value.of(elapsedNs))
                .put("parse", Value.of(origin.parseNs()))
                .put("plan", Value.of(planNs))
                .put("start", Value.of(Instant.ofEpochMilli(limits.nowMs()).toString()))
                .build();
        Value.Struct profile = Value.Struct.builder()
                .put("_id", Value.of(idOf(seed).toString()))
                .put("database_id", Value.of(origin.databaseId()))
                .put(
                        "directives",
                        Value.Struct.builder().put("#profile", Value.TRUE).build())
                .put("featureFlags", Value.of("0x0"))
                .put("plan", Operator.sequence(operators))
                .put("queryType", Value.of(queryType))
                .put("requestType", Value.of(origin.requestType()))
                .put("resultCount", Value.of(rows))
                .put("state", Value.of("completed"))
                .put("text", Value.of(text))
                .put("times", times)
                .build();
        return new ComputedRow(
                Value.Struct.builder().put("~request_profile", profile).build());
    }

    /** Returns a name-based UUID of version 8 (RFC 9562). Version 3 needs MD5, which browsers lack. */
    private static UUID idOf(byte[] name) {
        ByteBuffer hash = ByteBuffer.wrap(Sha256.digest().digest(name));
        return new UUID(hash.getLong() & ~0xf000L | 0x8000L, hash.getLong() >>> 2 | Long.MIN_VALUE);
    }
}
