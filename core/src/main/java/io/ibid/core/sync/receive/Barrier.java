package io.ibid.core.sync.receive;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SyncHost;

/**
 * Finds the moment at which a supplier may be told what is held. It sends a document that has left a query only to who holds it, so the account
 * must take in all that it has ever sent: also a unit that is applied and not yet published, which is neither staged nor visible, and
 * one that is still under way on a link that it has given up. Loop only.
 */
record Barrier(SyncHost host, SessionContext session, StoreId supplier) {

    /** Runs it once all that came from the supplier is published, or staged in this session; not at all if the session ends first. */
    void whenExact(Runnable then) {
        host.downloads().endOthers(supplier, session);
        host.writer().submit(head -> Change.NOTHING, afterAllBefore -> session.event(then));
    }
}
