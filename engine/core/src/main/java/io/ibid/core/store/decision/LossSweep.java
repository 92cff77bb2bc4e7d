package io.ibid.core.store.decision;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.query.SetCondition;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.hidden.DeliveryStatus;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Evicts the documents that only the {@linkplain SetTable#unswept lost values} of the present user's sets have covered. A
 * {@link #search} finds some without the write lock, and each {@link #step} evicts a batch of them. Used by one thread at a
 * time.
 */
public final class LossSweep {
    /** A search ends when it has found the documents for so many steps. */
    private static final int STEPS_PER_SEARCH = 50;

    private final LoginDecision login;
    private final DeliveryStatus delivery;
    private final ArrayDeque<DocumentKey> found = new ArrayDeque<>();
    private final SortedSet<AttachmentId> blobs = new TreeSet<>();
    private SetMembers lost = SetMembers.EMPTY;
    private boolean affectsReading;
    private boolean hasFoundAll;
    private long evicted;

    LossSweep(LoginDecision login, DeliveryStatus delivery) {
        this.login = login;
        this.delivery = delivery;
    }

    /** Returns the lost values that can be swept now. Those of an incomplete set wait until it is complete. */
    static SetMembers dueIn(Image image) {
        SetTable.State state = SetTable.state(image);
        if (state == null) {
            return SetMembers.EMPTY;
        }
        SetMembers due = SetTable.unswept(image).members();
        for (String set : state.incomplete()) {
            due = due.with(set, MerkleSet.EMPTY);
        }
        return due;
    }

    /** Runs off the loop, on a published snapshot that has the losses and the earlier steps. */
    public void search(Published now) {
        Image image = now.image();
        lost = dueIn(image);
        hasFoundAll = true;
        if (lost.isEmpty()) {
            return;
        }
        Permissions stored = LoginTable.presentPermissions(image);
        Permissions before = stored.withMembers(stored.members().plus(lost));
        HoldingRights rights = new HoldingRights(image, login.newestRights());
        Predicate<DocumentKey> collect = key -> {
            if (!rights.covers(key) && !isOwnToKeep(now, key, before)) {
                found.add(key);
            }
            return found.size() < STEPS_PER_SEARCH * StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS.value();
        };
        for (String collection : image.existing(null)) {
            List<SetCondition> rules = before.read().dependingOn(lost, collection);
            if (hasFoundAll && !rules.isEmpty() && DocumentKey.isOfUsers(collection)) {
                affectsReading = true;
                IdLookup lookup = IdLookup.ofValues(now, collection, rules, lost);
                hasFoundAll = lookup == null
                        ? scanWhile(now, collection, IdLookup.filterOfValues(rules, lost), collect)
                        : lookup.scanWhile(record -> collect.test(record.key()));
            }
        }
    }

    /** Scans the change index, which is smaller than the documents. */
    private static boolean scanWhile(
            Published now, String collection, Predicate<DocumentId> filter, Predicate<DocumentKey> visitor) {
        try (ChangeScan scan = now.changes(new TreeSet<>(List.of(collection)), 0, null)) {
            for (ChangeEntry entry = scan.next(); entry != null; entry = scan.next()) {
                if (!entry.evicted() && filter.test(entry.key().id()) && !visitor.test(entry.key())) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Returns whether the user has written the document without the right to read it, or into a local collection. */
    private boolean isOwnToKeep(Published now, DocumentKey key, Permissions before) {
        return now.origin(key) == null
                && (delivery.isLocal(key.collection()) || !before.mayRead(key.collection(), key.id()));
    }

    public boolean needsStep() {
        return !found.isEmpty();
    }

    public boolean needsSearch() {
        return found.isEmpty() && !hasFoundAll;
    }

    public Change step(Head head) {
        HoldingRights rights = new HoldingRights(head.image(), login.newestRights());
        blobs.clear();
        Transaction transaction = login.transaction(head);
        for (int read = 0; needsStep() && !StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS.isReachedBy(read); read++) {
            ChangeEntry entry = head.newest().lastChange(found.remove());
            if (entry != null && !rights.covers(entry.key())) {
                login.hide(transaction, entry);
                evicted++;
                blobs.addAll(References.of(head.record(entry.key())));
            }
        }
        return transaction.seal();
    }

    /** Returns the blobs of the documents that the last step has evicted. */
    public List<AttachmentId> blobs() {
        return List.copyOf(blobs);
    }

    public boolean hasLosses() {
        return !lost.isEmpty();
    }

    public long evicted() {
        return evicted;
    }

    /** Records the complete sweep, together with the newest sets, by which its steps may have spared documents. */
    public Change end(Head head, SetsUpdate newest) {
        List<SidePut> puts = login.setPuts(head.image(), newest, lost);
        if (affectsReading) {
            puts.add(SetTable.putDueCleanups(SetTable.dueCleanups(head.image()) + 1));
        }
        return LoginDecision.write(head, puts);
    }
}
