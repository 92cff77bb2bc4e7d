package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import java.util.HashSet;
import java.util.Set;

/**
 * The writes that damage has destroyed on their device, and the part of invariant I20 by which the device must list
 * them.
 */
final class DestroyedWrites {
    private final Set<Write> writes = new HashSet<>();

    private record Write(int transaction, DocumentKey key) {}

    /** Notes the write unless its device still has it, shown or retained. Returns whether the write is newly lost. */
    boolean addUnlessKept(Written transaction, DocumentKey key, Published state) {
        Dot dot = transaction.dot(key);
        Record stored = state.record(key);
        boolean isKept = (stored != null && stored.vv().covers(dot))
                || state.retained().copies(key).stream()
                        .anyMatch(copy -> copy.record().vv().covers(dot));
        return !isKept && writes.add(new Write(transaction.id(), key));
    }

    boolean contains(Written transaction, DocumentKey key) {
        return writes.contains(new Write(transaction.id(), key));
    }

    /**
     * Whether a row of {@code system:losses} names the document or admits a loss of unknown ones, and does not call the
     * lost work delivered.
     */
    static boolean isListed(Published state, DocumentKey key) {
        for (Value.Struct row : LossTable.rows(state.image().snapshot())) {
            Value id = row.get("document_id");
            boolean concerns = id.equals(Value.NULL)
                    || (id.equals(key.id().value()) && row.get("collection").equals(Value.of(key.collection())));
            boolean isOfDamage = row.get("reason").equals(Value.of(Loss.DAMAGED))
                    || row.get("reason").equals(Value.of(Loss.OMITTED));
            if (concerns && isOfDamage && !LossTable.isDelivered(row)) {
                return true;
            }
        }
        return false;
    }
}
