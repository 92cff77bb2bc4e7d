package io.ibid.cluster.node;

import io.ibid.cluster.archive.ClusterArchive;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.cluster.replica.StoreHash;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one server's report on its own replicas. */
final class ReplicaReport {
    static final Value LEADER = Value.of("leader");

    static final Value DIVERGED = Value.of("diverged");

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    private ReplicaReport() {}

    /**
     * Returns one entry for each replica, by topic.
     *
     * @param hashes whether to read and hash each store
     */
    static Value.Struct of(List<ReplicaSlot> slots, @Nullable ClusterArchive archive, boolean hashes) {
        Value.Struct.Builder replicas = Value.Struct.builder();
        slots.forEach(slot -> replicas.put(slot.database().topic(), of(slot, archive, hashes)));
        return replicas.build();
    }

    private static Value.Struct of(ReplicaSlot slot, @Nullable ClusterArchive archive, boolean hashes) {
        Value.Struct.Builder replica = Value.Struct.builder();
        String error = null;
        ReplicaSlot.Open open = slot.open();
        if (hashes && open != null) {
            try {
                StoreHash hash = open.replica().hash(CATCH_UP_TIMEOUT);
                replica.put("hash", Value.of(hash.sha256())).put("hashOffset", Value.of(hash.version()));
            } catch (IbidException e) {
                error = e.getMessage();
            }
        }
        if (archive != null) {
            ArchiveReports.describe(archive, slot.database().id(), replica);
        }
        ReplicaStatus status = slot.status();
        return replica.put("role", role(status))
                .put("term", Value.of(status.term()))
                .put("offset", Value.of(status.offset()))
                .put("lag", Value.of(status.lag()))
                .put("error", textOrNull(status.problem() == null ? error : status.problem()))
                .build();
    }

    private static Value role(ReplicaStatus status) {
        return switch (status.state()) {
            case LEADING -> LEADER;
            case FOLLOWING, CLAIMING -> Value.of("follower");
            case CATCHING_UP -> Value.of("catching-up");
            case DIVERGED -> DIVERGED;
            case FAILED, CLOSED -> Value.of("failed");
        };
    }

    static Value textOrNull(@Nullable String text) {
        return text == null ? Value.NULL : Value.of(text);
    }
}
