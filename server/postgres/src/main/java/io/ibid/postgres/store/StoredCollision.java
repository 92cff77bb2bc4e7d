package io.ibid.postgres.store;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.PendingChange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commit in which the document of a colliding insert became the other row. A write that did not know that commit
 * still means the row that was never inserted. A document has at most one such entry. Immutable.
 *
 * @param lastSequence the feed's last event before the commit
 * @param hlc the time of the commit
 * @param inserters the actors of the rejected insert
 */
public record StoredCollision(long lastSequence, long hlc, List<Actor> inserters) {
    public static @Nullable StoredCollision find(ConnectorEntries keys, Image image, DocumentKey document) {
        ByteReader in = ConnectorEntries.get(image, key(keys, document));
        if (in == null) {
            return null;
        }
        long lastSequence = in.varint();
        long hlc = in.fixed64();
        List<Actor> inserters = new ArrayList<>();
        while (in.remaining() > 0) {
            inserters.add(Actor.of(in.bytes(Actor.LENGTH)));
        }
        return new StoredCollision(lastSequence, hlc, inserters);
    }

    SidePut toSidePut(ConnectorEntries keys, DocumentKey document) {
        ByteWriter out = new ByteWriter(48).varint(lastSequence).fixed64(hlc);
        inserters.forEach(actor -> out.bytes(actor.bytes()));
        return new SidePut(key(keys, document), out.toByteArray());
    }

    private static byte[] key(ConnectorEntries keys, DocumentKey document) {
        return keys.key(ConnectorEntries.Kind.COLLISION)
                .text(document.collection())
                .bytes(document.id().bytes())
                .toByteArray();
    }

    /** Whether an event was made without knowing the commit: it is earlier, or has left a value from then in place. */
    public boolean isUnknownTo(PendingChange pending, Image image) {
        ConnectorEvent event = pending.change().event();
        if (event.commit() == ConnectorEvents.COPY_COMMIT) {
            return false;
        }
        Record record = image.record(event.key());
        return pending.sequence() <= lastSequence
                || event.writes().stream()
                        .filter(write -> inserters.stream()
                                .anyMatch(actor ->
                                        Author.isSame(actor, write.dot().actor())))
                        .anyMatch(write -> write.dot().hlc() < hlc
                                || (record != null
                                        && hasMissed(
                                                write, event, record.document().slots())));
    }

    /** An assignment replaces all cells of its slot that its author has seen, and a deletion those of all slots. */
    private boolean hasMissed(FieldWrite write, ConnectorEvent event, Slots slots) {
        for (int i = 0; i < slots.size() && write.share() == null; i++) {
            Slot slot = slots.slot(i);
            boolean isWritten = event.after() == null
                    || (slots.key(i).path().equals(write.path()) && slot.cell(write.dot()) != null);
            if (isWritten && slot.dot(0).hlc() <= hlc && !slot.dot(0).equals(write.dot())) {
                return true;
            }
        }
        return false;
    }
}
