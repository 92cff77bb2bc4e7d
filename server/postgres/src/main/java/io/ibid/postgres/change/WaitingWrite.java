package io.ibid.postgres.change;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.postgres.table.ConnectorSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * An event that has left the feed, and that PostgreSQL has neither applied nor finally refused. Immutable.
 *
 * @param sequence its number in the feed
 * @param generation the checkpoint's when the wait began
 * @param refusal the outcome of the last attempt
 * @param queues no later write of these queues is attempted before it
 */
public record WaitingWrite(
        long sequence, String generation, long sinceMs, Refusal refusal, List<UUID> queues, ConnectorEvent event) {
    public static final Refusal BEHIND = new Refusal("IB001", null, "an earlier write that it depends on waits", true);
    public static final Refusal PAUSED = new Refusal("IB002", null, "the table is paused", true);
    public static final Refusal REMOVED = new Refusal("IB003", null, "the connector no longer has the table");
    public static final Refusal DELETED =
            new Refusal("IB008", null, "the connector was deleted before PostgreSQL confirmed the write");
    public static final Refusal MISSING = new Refusal("IB006", null, "the table does not exist", true);
    public static final Refusal FULL = new Refusal("IB004", null, "the write had to wait, but too many wait already");

    /** An actor begins with its author, which outlasts a restart. */
    private static final int AUTHOR_BYTES = 12;

    public static String remedyOf(Refusal refusal) {
        return switch (String.valueOf(refusal.sqlState())) {
            case "IB001", "IB004" -> "Remove the cause for which the earlier writes wait, and then retry this one.";
            case "IB002" -> "Retry the write when `ibid connectors show` no longer lists the table as paused.";
            case "IB003" -> "Add the table with `ibid connectors update`, if the write should still arrive.";
            case "IB008" ->
                "Check whether the row has the write. A new connector with --keep ibid sends the documents.";
            case "IB006" -> "Create the table again, or change the app so that it no longer writes to the collection.";
            default -> refusal.remedy();
        };
    }

    /** Returns the queue of a document's writes. */
    public static UUID queueOf(DocumentKey key) {
        return UUID.nameUUIDFromBytes(new ByteWriter(64)
                .blob(key.collection().getBytes(UTF_8))
                .bytes(key.id().bytes())
                .toByteArray());
    }

    /** Returns the queues in which an event keeps its place: its document's first, and in a log also its authors'. */
    public static List<UUID> queuesOf(ConnectorEvent event, ConnectorSettings settings) {
        String collection = event.key().collection();
        Set<UUID> queues = new LinkedHashSet<>(List.of(queueOf(event.key())));
        if (event.before() == null
                && settings.tables().stream()
                        .anyMatch(table -> table.isLog() && table.collection().equals(collection))) {
            for (FieldWrite write : event.writes()) {
                byte[] author = Arrays.copyOf(write.dot().actor().bytes(), AUTHOR_BYTES);
                queues.add(UUID.nameUUIDFromBytes(
                        new ByteWriter(64).u8(0).bytes(author).toByteArray()));
            }
        }
        return List.copyOf(queues);
    }

    /** Whether PostgreSQL has refused the write itself. Only such a write is listed for the app, and expires. */
    public boolean isRefused() {
        return !refusal.equals(BEHIND) && !refusal.equals(PAUSED);
    }

    public WaitingWrite with(Refusal newer) {
        return new WaitingWrite(sequence, generation, sinceMs, newer, queues, event);
    }

    public static long sizeOf(ConnectorEvent event) {
        return event.encode(0).sizeBytes();
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(256).text(generation);
        refusal.write(out);
        out.varint(queues.size());
        queues.forEach(queue -> out.fixed64(queue.getMostSignificantBits()).fixed64(queue.getLeastSignificantBits()));
        return out.blob(event.encode(sinceMs).encode()).toByteArray();
    }

    public static WaitingWrite decode(long sequence, ByteReader in) {
        String generation = in.text();
        Refusal refusal = Refusal.read(in).withMayPassLater(true);
        List<UUID> queues = new ArrayList<>();
        for (long count = in.varint(); count > 0; count--) {
            queues.add(new UUID(in.fixed64(), in.fixed64()));
        }
        FeedEvent stored = FeedEvent.decode(in.blob());
        return new WaitingWrite(sequence, generation, stored.timeMs(), refusal, queues, ConnectorEvent.decode(stored));
    }
}
