package io.ibid.postgres.model;

import io.ibid.core.query.data.Row;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The documents that one store sends to another, under the rules of a receiver that subscribes to everything. */
record ModelUnit(StoreId sender, List<Staged> documents, boolean isForServer) implements IncomingUnit, Reception {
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
