package io.ibid.cluster.archive;

import io.ibid.core.replication.LogPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How a new leader continues the archive of its predecessors. */
sealed interface Succession {
    /** The archive has every write of the earlier terms. */
    record Resume(Stretch archived) implements Succession {}

    /** The log has the writes that follow the archived state, unless it was trimmed. */
    record Replay(Stretch archived, LogPosition from) implements Succession {}

    /** Only a new base can continue the archive. */
    record Gap(String reason) implements Succession {}

    /**
     * @param archived the furthest restorable state in the store's past; null if there is none
     * @param lastWrite the last write of the earlier terms
     * @param points the replay points of the earlier terms, oldest first
     */
    static Succession decide(@Nullable Stretch archived, long lastWrite, List<ReplayPoints.Point> points) {
        if (archived == null) {
            return new Gap("it has no complete base of an earlier leader");
        }
        long write = archived.end().write();
        if (write > lastWrite) {
            throw new AssertionError("write " + write + " is not in the past of write " + lastWrite);
        }
        for (ReplayPoints.Point point : points.reversed()) {
            if (point.write() <= write) {
                return write == lastWrite ? new Resume(archived) : new Replay(archived, point.position());
            }
        }
        return new Gap("an earlier leader has left a gap after "
                + Micros.toInstant(archived.end().timeUs()));
    }
}
