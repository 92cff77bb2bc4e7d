package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.DeliveredEviction;
import io.ibid.core.store.image.DeliveredEvictions;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the copies of the {@link DeliveredEvictions} that a server may have lost into retained copies, which sync
 * delivers again. The others stay in doubt: those without a copy, and those that the present login may not send. A
 * server whose store id has changed may have lost all of them. One commit records the copies and the doubts, so a crash
 * cannot separate them. A document that is stored again counts too, since it may be evicted before it is sent.
 * Used once; read its results after it is decided.
 */
public final class RedeliveryDecision implements Decision {
    /** The value of {@code intactUpTo} for a server that shows no sign of a rollback. */
    public static final long ALL_COMMITS = Long.MAX_VALUE;

    private final byte[] server;
    private final StoreId store;
    private final long intactUpTo;
    private final DeliveryStatus delivery;
    private final List<Change.DocumentChange> redelivered = new ArrayList<>();
    private final List<SidePut> puts = new ArrayList<>();
    private long suspected;
    private boolean isAuditDue;

    /** @param intactUpTo the server has this store's commits up to this one, if its store is still the same */
    public RedeliveryDecision(byte[] server, StoreId store, long intactUpTo, DeliveryStatus delivery) {
        this.server = server;
        this.store = store;
        this.intactUpTo = intactUpTo;
        this.delivery = delivery;
    }

    /** Returns the number of documents that the server may have lost. */
    public long suspected() {
        return suspected;
    }

    /** Returns whether the blobs must be audited again, because the server may have lost some since the last audit. */
    public boolean isAuditDue() {
        return isAuditDue;
    }

    /** Returns the number of copies that are delivered again. */
    public int redelivered() {
        return redelivered.size();
    }

    @Override
    public Change decide(Head head) {
        DeliveredEvictions evictions = new DeliveredEvictions(head.image());
        Permissions permissions = LoginTable.presentPermissions(head.image());
        StoreId known = evictions.storeOf(server);
        boolean isNewStore = !store.equals(known);
        boolean mayHaveLostBlobs = isNewStore ? known != null : intactUpTo != ALL_COMMITS;
        if (mayHaveLostBlobs && new UndeliveredBlobTable(head.image()).wasAudited(store.bytes())) {
            puts.add(UndeliveredBlobTable.auditRemoval(store.bytes()));
            isAuditDue = true;
        }
        if (isNewStore) {
            puts.add(DeliveredEvictions.server(server, store));
        }
        if (isNewStore || intactUpTo != ALL_COMMITS) {
            evictions.forEach(entry -> {
                if (isNewStore || intactUpTo == 0 || entry.commit() > intactUpTo) {
                    suspected++;
                    boolean isSent = redeliver(entry, permissions);
                    if (!isSent || !entry.uncopied().isEmpty()) {
                        puts.add(evictions.doubt(entry.key(), true));
                    }
                }
            });
        } else {
            evictions.forEachInDoubt(null, entry -> {
                redeliver(entry, permissions);
                return true;
            });
        }
        if (!redelivered.isEmpty()) {
            return new Change.Local(
                    head.tick(),
                    redelivered,
                    puts,
                    head.effects(head.image().identity().epoch()));
        }
        if (puts.isEmpty()) {
            return Change.NOTHING;
        }
        return suspected > 0 || isAuditDue ? head.localState(puts) : head.beside(puts);
    }

    private boolean redeliver(DeliveredEviction entry, Permissions permissions) {
        DocumentKey key = entry.key();
        return entry.hasCopy()
                && delivery.endsAtServer(key.collection())
                && permissions.mayRead(key.collection(), key.id())
                && permissions.mayWrite(key.collection(), key.id())
                && redelivered.add(new Change.Redeliver(key));
    }
}
