package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.DeliveryDoubt;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.StoreId;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the delivered {@link HiddenCopies} that a server may have lost into retained copies, which sync
 * delivers again. The others stay in doubt: those without a copy, and those that the present login may not send. A
 * server whose store id has changed may have lost all of them. One commit records the copies and the doubts, so a crash
 * cannot separate them. A document that is stored again counts too, since it may be evicted before it is sent.
 * Used once; read its results after it is decided.
 */
public final class RedeliveryDecision implements Decision {

    private final byte[] server;
    private final StoreId store;
    private final ServerLoss shown;
    private final DeliveryStatus delivery;
    private final List<Change.DocumentChange> redelivered = new ArrayList<>();
    private final List<SidePut> puts = new ArrayList<>();
    private long suspected;
    private boolean isAuditDue;

    /** @param shown what the server has shown to lack. It has lost all if its store is new */
    public RedeliveryDecision(byte[] server, StoreId store, ServerLoss shown, DeliveryStatus delivery) {
        this.server = server;
        this.store = store;
        this.shown = shown;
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
        HiddenCopies evictions = new HiddenCopies(head.image());
        Permissions permissions = LoginTable.presentPermissions(head.image());
        StoreId known = evictions.storeOf(server);
        boolean isNewStore = !store.equals(known);
        ServerLoss loss = isNewStore ? new ServerLoss.LostAll() : shown;
        boolean isIntact = loss instanceof ServerLoss.Intact;
        boolean mayHaveLostBlobs = !isIntact && known != null;
        if (mayHaveLostBlobs && new UndeliveredBlobTable(head.image()).wasAudited(store.bytes())) {
            puts.add(UndeliveredBlobTable.auditRemoval(store.bytes()));
            isAuditDue = true;
        }
        if (isNewStore) {
            puts.add(new SidePut(HiddenKeys.server(server), store.bytes()));
        }
        if (isIntact) {
            evictions.forEachInDoubt(null, entry -> {
                if (evictions.doubt(entry.key()) == DeliveryDoubt.COPY_AND_VERSION && redeliver(entry, permissions)) {
                    askAboutRest(evictions, entry);
                }
                return true;
            });
        } else {
            evictions.forEachDelivered(entry -> {
                if (loss.includes(entry)) {
                    suspected += entry.isAtServer() ? 1 : 0;
                    if (redeliver(entry, permissions)) {
                        askAboutRest(evictions, entry);
                    } else {
                        puts.add(evictions.putDoubt(entry.key(), DeliveryDoubt.COPY_AND_VERSION));
                    }
                }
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
        return suspected > 0 || isAuditDue ? head.localState(puts) : head.sidePutsOnly(puts);
    }

    /** The server's acknowledgement makes the copy a delivered one again, which this doubt must not send once more. */
    private void askAboutRest(HiddenCopies evictions, DeliveredEviction sent) {
        if (!sent.uncopied().isEmpty()) {
            puts.add(evictions.putDoubt(sent.key(), DeliveryDoubt.VERSION));
        }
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
