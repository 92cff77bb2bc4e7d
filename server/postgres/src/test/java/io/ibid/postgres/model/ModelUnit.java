package io.ibid.postgres.model;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.data.Row;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.image.SenderReceipt;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.ReceivedCommits;
import io.ibid.core.value.Value;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The documents that one store sends to another, under the rules of a receiver that subscribes to everything. */
record ModelUnit(
        PeerKey senderKey, StoreId sender, ReceivedCommits received, List<Staged> documents, boolean isForServer)
        implements IncomingUnit, Reception {
    @Override
    public Deltas open() {
        Iterator<Staged> rest = documents.iterator();
        return new Deltas() {
            @Override
            public @Nullable Staged next() {
                return rest.hasNext() ? rest.next() : null;
            }

            @Override
            public Staged again(int position) {
                return documents.get(position);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public SenderReceipt receiptAt(long hlc) {
        return new SenderReceipt(senderKey, sender, received.at(HybridClock.milliseconds(hlc)));
    }

    @Override
    public List<SidePut> sidePuts() {
        return List.of();
    }

    @Override
    public Reception reception() {
        return this;
    }

    @Override
    public Settlement settlement() {
        return isForServer ? Settlement.ALL_EDITS : Settlement.OWN_EDITS;
    }

    @Override
    public Interest interest(String collection) {
        return Interest.ALL;
    }

    @Override
    public boolean selects(String collection, Row row) {
        return true;
    }

    @Override
    public boolean selectsDeleted(DocumentKey key, Value.Struct last) {
        return true;
    }
}
