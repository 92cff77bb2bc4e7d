package io.ibid.core.salvage;

import io.ibid.core.store.check.DamagedTables;
import io.ibid.core.store.check.Rebuild;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.sync.setaside.SetAside;
import io.ibid.core.sync.setaside.SetAsideList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines from the stored acknowledgements whether a lost write was delivered. They are stored lazily, so the newest
 * writes count as undelivered.
 */
final class AcknowledgedCommits implements Rebuild.Delivery {
    private record Receipt(boolean isServer, long commit, SetAsideList refused) {}

    private final List<Receipt> receipts = new ArrayList<>();
    private final Set<String> withheld;

    /** Whether the store has synced, and may have lost its newest acknowledgements. */
    private boolean areIncomplete;

    AcknowledgedCommits(DamagedTables tables) {
        tables.forEach(Keys.acknowledgements(), (key, value) -> {
            Acknowledgement row = Acknowledgement.read(Keys.reader(key).skip(1).bytes(StoreIdentity.KEY_LENGTH), value);
            receipts.add(new Receipt(
                    row.isServer(), row.commit(), SetAside.decode(row).outgoing()));
        });
        withheld = Deliveries.withheldFromServers(tables.snapshot());
        if (tables.mayHaveLost(Keys.ACKNOWLEDGEMENTS)) {
            areIncomplete = !receipts.isEmpty() || tables.mayHaveLost(Keys.TOKENS);
            tables.forEach(new byte[] {Keys.TOKENS}, (key, value) -> areIncomplete = true);
        }
    }

    /** A device's subscriptions are not stored, so its acknowledgement proves nothing about a single document. */
    @Override
    public @Nullable Boolean isUndelivered(DocumentKey document, long ownCommit) {
        if (ownCommit == 0 || document.collection().equals(DocumentKey.SMALL_PEER_INFO)) {
            return false; // others have written it, or the device writes it again by itself
        }
        boolean mayHaveArrived = areIncomplete;
        for (Receipt receipt : receipts) {
            if (ownCommit <= Math.min(receipt.commit, receipt.refused.mark(document))) {
                if (receipt.isServer && !withheld.contains(document.collection())) {
                    return false;
                }
                mayHaveArrived |= !receipt.isServer;
            }
        }
        return mayHaveArrived ? null : Boolean.TRUE;
    }
}
