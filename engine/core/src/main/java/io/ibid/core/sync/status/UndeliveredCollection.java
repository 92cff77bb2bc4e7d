package io.ibid.core.sync.status;

import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.OwnValues;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.progress.Deliveries;
import io.ibid.core.value.Value;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The collection {@code system:undelivered}. It has no limit, because apps decide by it what they may delete. Any thread. */
final class UndeliveredCollection implements SystemCollection {
    private final SyncHost host;
    private final UndeliveredWork undelivered;

    UndeliveredCollection(SyncHost host, UndeliveredWork undelivered) {
        this.host = host;
        this.undelivered = undelivered;
    }

    @Override
    public Object stamp(Published now) {
        return List.of(
                undelivered.stamp(now),
                Optional.ofNullable(host.access().login().userId()));
    }

    @Override
    public String name() {
        return SystemTarget.UNDELIVERED;
    }

    /** Each row is built when it is read, so a scan holds only the much smaller {@link Undelivered} entries. */
    @Override
    public List<Value.Struct> rows() {
        try (Published now = host.published()) {
            boolean isUserPresent = host.config().isServer()
                    || LoginTable.isPresent(now.image(), host.access().login().userId());
            List<Undelivered> work = undelivered.list(now);
            return new AbstractList<>() {
                @Override
                public Value.Struct get(int index) {
                    return UndeliveredWork.row(work.get(index), isUserPresent);
                }

                @Override
                public int size() {
                    return work.size();
                }
            };
        }
    }

    @Override
    public UnaryOperator<Value.Struct> ownFields(Published now) {
        OwnValues own = new OwnValues(now);
        return row -> own.addTo(row, (record, commit) -> mayBeMissing(now, record, commit));
    }

    /** Returns whether the final recipient may lack the change that a commit has made to a document. */
    private boolean mayBeMissing(Published now, Record record, long commit) {
        Deliveries deliveries = host.deliveries();
        return deliveries.awaitsChange(now.retained(), record, commit)
                || Deliveries.wasEverWithheld(
                        now.image().snapshot(), record.key().collection());
    }
}
