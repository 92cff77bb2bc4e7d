package io.ibid.postgres.retry;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Sha256;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.PushLedger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Records retries in PostgreSQL's ledger, since a restored server has the rejections of its backup again. A retry counts
 * as a write of an actor that is derived from the rejected write. Confined to the thread of its connection.
 */
record RetryLedger(PushLedger ledger, Connection sql) {

    /** Returns the write that stands for a retry. */
    static PushLedger.Matched markOf(long sequence, RowChange rejected) {
        ConnectorEvent event = rejected.event();
        // A restored server may give a device's write another sequence number.
        boolean hasOwnDots = sequence > 0
                && event.commit() != ConnectorEvents.COPY_COMMIT
                && !event.writes().isEmpty();
        ByteWriter identity =
                new ByteWriter(64).fixed64(hasOwnDots ? 0 : sequence).u8(rejected.isLoss() ? 1 : 0);
        event.writes()
                .forEach(write -> identity.fixed64(write.dot().hlc())
                        .bytes(write.dot().actor().bytes()));
        Actor actor = Actor.of(Arrays.copyOf(Sha256.digest().digest(identity.toByteArray()), Actor.LENGTH));
        return new PushLedger.Matched(
                event.key(), List.of(new FieldWrite(Path.ROOT, new Dot(1, actor), null)), List.of());
    }

    boolean has(PushLedger.Matched mark) throws SQLException {
        return ledger.lookUp(sql, Map.of(mark.key(), mark.writes()))
                        .of(mark.key(), mark.writes().getFirst())
                != null;
    }

    void add(List<PushLedger.Matched> marks) throws SQLException {
        ledger.recordMatched(sql, marks);
    }

    /** Whether a device has made a document that the connector has deleted, and no push has had any of its events. */
    boolean wasNeverPushed(DocumentKey key, VersionVector events) throws SQLException {
        List<FieldWrite> writes = IntStream.range(0, events.size())
                .mapToObj(i -> new Dot(events.hlc(i), events.actor(i)))
                .sorted()
                .map(dot -> new FieldWrite(Path.ROOT, dot, null))
                .toList();
        PushLedger.Entries entries = ledger.lookUp(sql, Map.of(key, writes));
        return writes.size() > 1
                && PushLedger.Entry.EVERYTHING.equals(entries.of(key, writes.getLast()))
                && writes.subList(0, writes.size() - 1).stream().allMatch(write -> entries.of(key, write) == null);
    }
}
