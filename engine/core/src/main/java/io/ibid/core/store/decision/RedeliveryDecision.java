package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.DeliveryDoubt;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.hidden.Suspension;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.StoreId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Turns the delivered {@link HiddenCopies} that a server may have lost into retained copies, which sync
 * delivers again. The others stay in doubt: those without a copy, and those that neither the present login nor their author may send. A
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
        Senders senders = new Senders(head.image(), evictions);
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
                if (evictions.doubt(entry.key()) == DeliveryDoubt.COPY_AND_VERSION && senders.redeliver(entry)) {
                    askAboutRest(evictions, entry);
                }
                return true;
            });
        } else {
            evictions.forEachDelivered(entry -> {
                if (loss.includes(entry)) {
                    suspected += entry.hasDeliveredWork() || entry.isRelayed() ? 1 : 0;
                    if (senders.redeliver(entry)) {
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

    /**
     * Chooses the user who retains a copy: its author if that user may write it, and otherwise the present one. A relayed
     * copy is carried.
     */
    private final class Senders {
        private final Image image;
        private final HiddenCopies copies;
        private final Permissions present;
        private final LocalAuthors authors;
        private final Map<Integer, Permissions> formerRights = new TreeMap<>();

        Senders(Image image, HiddenCopies copies) {
            this.image = image;
            this.copies = copies;
            this.present = LoginTable.presentPermissions(image);
            this.authors = new LocalAuthors(image);
        }

        /** Returns whether the entry has a copy that somebody may send. */
        boolean redeliver(DeliveredEviction entry) {
            DocumentKey key = entry.key();
            if (!entry.hasCopy() || !delivery.endsAtServer(key.collection())) {
                return false;
            }
            if (entry.isRelayed()) {
                return redelivered.add(new Change.Redeliver(key, HiddenKeys.CARRIED));
            }
            LoginTable.User author = entry.hasDeliveredWork() ? authors.formerUser(entry.author()) : null;
            if (author == null || !rightsOf(author).mayWrite(key.collection(), key.id())) {
                return present.mayRead(key.collection(), key.id())
                        && present.mayWrite(key.collection(), key.id())
                        && redelivered.add(new Change.Redeliver(key, copies.presentUser()));
            }
            // Like all work of a user who has left, the copy is suspended.
            if (copies.suspension(author.number(), key) == null) {
                puts.add(new Suspension(Math.max(0, entry.commit() - 1), entry.commit(), false)
                        .put(image, author.number(), key));
            }
            return redelivered.add(new Change.Redeliver(key, author.number()));
        }

        private Permissions rightsOf(LoginTable.User user) {
            return formerRights.computeIfAbsent(user.number(), first -> LoginTable.permissionsOf(image, user));
        }
    }
}
