package io.ibid.postgres.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.Outbox;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.PullPosition;
import io.ibid.postgres.wal.Slots;
import io.ibid.postgres.wal.WalMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryCheckTest {
    private static final WalMessage.Begin ANCHOR = new WalMessage.Begin(90, 1_000, 7);

    @ParameterizedTest
    @CsvSource(textBlock = """
            # stored, generation, sequence, same events, WAL, read mark, slot, invalidation, result
            anchored, g, 5, true,  100, 0,   90,  ,             CONTINUOUS
            anchored, g, 8, true,  900, 0,   10,  ,             CONTINUOUS
            released, g, 5, true,  900, 0,   100, ,             CONTINUOUS
            copying,  g, 5, true,  900, 0,   800, ,             CONTINUOUS
            marked,   g, 5, true,  900, 120, 90,  ,             CONTINUOUS
            anchored,  , 5, true,  900, 0,   90,  ,             NO_POSITION
            anchored, h, 5, true,  900, 0,   90,  ,             OTHER_GENERATION
            anchored, g, 4, true,  900, 0,   ,    ,             POSTGRES_LACKS_PUSHES
            anchored, g, 6, false, 900, 0,   ,    ,             IBID_LACKS_PUSHES
            anchored, g, 5, true,  900, 0,   100, ,             IBID_LACKS_TRANSACTIONS
            released, g, 5, true,  900, 0,   101, wal_removed,  IBID_LACKS_TRANSACTIONS
            anchored, g, 5, true,  99,  0,   90,  ,             POSTGRES_LACKS_TRANSACTIONS
            marked,   g, 5, true,  900, 119, 90,  ,             POSTGRES_LACKS_TRANSACTIONS
            anchored, g, 5, true,  900, 0,   ,    ,             SLOT_GONE
            anchored, g, 5, true,  900, 0,   90,  wal_removed,  SLOT_WITHOUT_WAL
            anchored, g, 5, true,  900, 0,   90,  idle_timeout, SLOT_IDLE
            anchored, g, 5, true,  900, 0,   90,  rows_removed, SLOT_INVALID
            """)
    void each_break_of_the_history_has_its_reason(
            String stored,
            String generation,
            long sequence,
            boolean hasPushedEvents,
            long walLsn,
            long readMark,
            Long slotLsn,
            String invalidation,
            HistoryCheck.Continuity expected) {
        PullPosition pull = switch (stored) {
            case "released" -> PullPosition.at(100);
            case "copying" -> PullPosition.NONE;
            default -> new PullPosition(100, ANCHOR, stored.equals("marked") ? 120 : 0);
        };
        HistoryCheck.Observation seen = new HistoryCheck.Observation(
                generation == null ? null : new WalMessage.Position("slot", generation, sequence),
                hasPushedEvents,
                walLsn,
                readMark,
                slotLsn == null ? null : new Slots.State(slotLsn, 0, invalidation != null, invalidation));

        assertThat(HistoryCheck.beforeStream(
                        new ConnectorCheckpoint("g", pull, new Outbox.Position(5, 0), 0, 0, 0, null), seen))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"90, 1000, 7, true", "90, 1001, 7, false", "90, 1000, 8, false", "95, 1000, 7, false", ", 0, 0, false"})
    void only_the_same_transaction_continues_the_history(Long lsn, long timeMs, long xid, boolean continues) {
        assertThat(HistoryCheck.ofAnchor(ANCHOR, lsn == null ? null : new WalMessage.Begin(lsn, timeMs, xid))
                        == HistoryCheck.Continuity.CONTINUOUS)
                .isEqualTo(continues);
    }
}
