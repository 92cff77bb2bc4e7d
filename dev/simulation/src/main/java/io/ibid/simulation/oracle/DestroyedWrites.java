package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The writes that damage has destroyed on their device, and the part of invariant I20 by which the device must list
 * them.
 */
final class DestroyedWrites {
    private final Set<Write> writes = new HashSet<>();
    private final Map<Integer, Losses> lossesByPeer = new TreeMap<>();

    private record Write(int transaction, DocumentKey key) {}

    /** The rows of {@code system:losses} at a peer's latest start or salvage, and at the one before. */
    private record Losses(List<Value.Struct> rows, List<Value.Struct> rowsBefore) {}

    /**
     * Records the write as destroyed, unless its device still has it in a stored document or a retained copy. Returns
     * whether the write is newly lost.
     */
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

    /** Reads the peer's {@code system:losses} after a start or a salvage. Call it before {@link #isListed}. */
    void readLosses(int peer, Published state) {
        List<Value.Struct> before =
                lossesByPeer.containsKey(peer) ? lossesByPeer.get(peer).rows() : List.of();
        lossesByPeer.put(peer, new Losses(LossTable.rows(state.image().snapshot()), before));
    }

    /**
     * Returns whether the peer admits that damage may have destroyed undelivered changes of the document. A row that
     * names no document counts only if it is new, because the row of an earlier salvage would otherwise excuse every
     * later loss.
     */
    boolean isListed(int peer, DocumentKey key) {
        Losses losses = Objects.requireNonNull(lossesByPeer.get(peer));
        for (Value.Struct row : losses.rows()) {
            boolean namesDocument = row.get("document_id").equals(key.id().value())
                    && row.get("collection").equals(Value.of(key.collection()));
            boolean admitsUnknownLoss = row.get("document_id").equals(Value.NULL)
                    && row.get("attachment_id").equals(Value.NULL)
                    && !losses.rowsBefore().contains(row);
            boolean isOfDamage = row.get("reason").equals(Value.of(Loss.DAMAGED))
                    || row.get("reason").equals(Value.of(Loss.OMITTED));
            if ((namesDocument || admitsUnknownLoss) && isOfDamage && !LossTable.isDelivered(row)) {
                return true;
            }
        }
        return false;
    }
}
