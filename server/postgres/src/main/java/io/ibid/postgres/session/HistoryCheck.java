package io.ibid.postgres.session;

import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.wal.Slots;
import io.ibid.postgres.wal.WalMessage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides whether PostgreSQL and the store continue the same history. Pure. */
public final class HistoryCheck {
    private static final String AFTER_POSTGRES =
            "choose the side: keep postgres to accept its rollback, or keep ibid to write the documents back";
    private static final String AFTER_IBID = "choose the side: after a restore keep postgres";

    /** The first of these reasons that holds is the result. */
    public enum Continuity {
        NO_POSITION("the connector's row in ibid.positions is gone", ""),
        OTHER_GENERATION("another server has taken the connector over, or one side was restored", ""),
        POSTGRES_LACKS_PUSHES(
                "PostgreSQL lacks changes that it has confirmed: it was restored, or has failed over", AFTER_POSTGRES),
        IBID_LACKS_PUSHES("PostgreSQL has changes from a copy of this server, or from before its restore", AFTER_IBID),
        IBID_LACKS_TRANSACTIONS(
                "the replication slot %s has passed transactions that this server lacks, as after a restore of the server",
                AFTER_IBID),
        POSTGRES_LACKS_TRANSACTIONS(
                "PostgreSQL lacks transactions that this server has, so it was restored, or has failed over",
                AFTER_POSTGRES),
        SLOT_GONE(
                "the replication slot %s is gone",
                "check whether PostgreSQL has failed over; under Patroni, add the slot to ignore_slots"),
        SLOT_WITHOUT_WAL("the replication slot %s has lost its log", "consider a larger max_slot_wal_keep_size"),
        SLOT_IDLE("the replication slot %s was idle for too long", "consider a larger idle_replication_slot_timeout"),
        SLOT_INVALID(
                "PostgreSQL has invalidated the replication slot %s",
                "remove the cause that pg_replication_slots shows as invalidation_reason"),
        CONTINUOUS("", "");

        private final String error;
        private final String remedy;

        Continuity(String error, String remedy) {
            this.error = error;
            this.remedy = remedy;
        }

        /** Whether a new slot repairs it, unless PostgreSQL has also lost transactions, which only the slot could show. */
        public boolean isOfLostSlot() {
            return this == SLOT_GONE || this == SLOT_WITHOUT_WAL || this == SLOT_IDLE;
        }

        public boolean isOfRollback() {
            return this == POSTGRES_LACKS_PUSHES || this == POSTGRES_LACKS_TRANSACTIONS;
        }

        public String describe(String slot) {
            return error.replace("%s", slot) + "; " + remedy;
        }

        public void haltIfBroken(String slot) {
            if (this != CONTINUOUS) {
                throw new Halt(error.replace("%s", slot), remedy);
            }
        }
    }

    /**
     * What PostgreSQL shows before the stream opens.
     *
     * @param position null if the row is gone
     * @param hasPushedEvents whether the feed has the very events of the unconfirmed push, if there is one
     * @param walLsn the end of PostgreSQL's log
     * @param readMark PostgreSQL's copy of {@link PullPosition#readMark}
     * @param slot null if it is gone
     */
    public record Observation(
            WalMessage.@Nullable Position position,
            boolean hasPushedEvents,
            long walLsn,
            long readMark,
            Slots.@Nullable State slot) {}

    private HistoryCheck() {}

    public static Continuity beforeStream(ConnectorCheckpoint stored, Observation seen) {
        Continuity ofPosition = ofPosition(stored, seen.position);
        Slots.State slot = seen.slot;
        if (ofPosition != Continuity.CONTINUOUS) {
            return ofPosition;
        }
        if (!seen.hasPushedEvents) {
            return Continuity.IBID_LACKS_PUSHES;
        }
        if (slot != null
                && stored.lsn() != 0
                && slot.confirmedLsn() > stored.pull().resumeLsn()) {
            return Continuity.IBID_LACKS_TRANSACTIONS;
        }
        if (seen.walLsn < stored.lsn() || seen.readMark < stored.pull().readMark()) {
            return Continuity.POSTGRES_LACKS_TRANSACTIONS;
        }
        if (slot == null) {
            return Continuity.SLOT_GONE;
        }
        if (!slot.isLost()) {
            return Continuity.CONTINUOUS;
        }
        return switch (Objects.requireNonNullElse(slot.invalidationReason(), "wal_removed")) {
            case "wal_removed" -> Continuity.SLOT_WITHOUT_WAL;
            case "idle_timeout" -> Continuity.SLOT_IDLE;
            default -> Continuity.SLOT_INVALID;
        };
    }

    public static Continuity ofPosition(ConnectorCheckpoint stored, WalMessage.@Nullable Position position) {
        if (position == null) {
            return Continuity.NO_POSITION;
        }
        if (!position.generation().equals(stored.generation())) {
            return Continuity.OTHER_GENERATION;
        }
        return position.sequence() < stored.confirmed().sequence()
                ? Continuity.POSTGRES_LACKS_PUSHES
                : Continuity.CONTINUOUS;
    }

    /** @param first the first transaction of the stream, or null if none precedes the stored LSN */
    public static Continuity ofAnchor(WalMessage.Begin anchor, WalMessage.@Nullable Begin first) {
        return anchor.equals(first) ? Continuity.CONTINUOUS : Continuity.POSTGRES_LACKS_TRANSACTIONS;
    }
}
