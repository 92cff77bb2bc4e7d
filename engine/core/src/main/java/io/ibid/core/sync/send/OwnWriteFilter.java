package io.ibid.core.sync.send;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.plan.Plan;
import java.util.List;

/**
 * A device's filter towards the server whose sets it follows. The device withholds other authors' versions of documents
 * that it may not write, which gives their collection a tag. After a gain it offers them. Loop only.
 */
public final class OwnWriteFilter extends SetFilter {

    public OwnWriteFilter(Permissions own) {
        super(own);
    }

    void changeTo(Permissions own) {
        sets.changeTo(own);
    }

    @Override
    Plan plan(ServedSets.Shift shift, List<String> collections) {
        Permissions now = sets.served();
        Permissions kept = now.withMembers(now.members().minus(shift.gained()));
        Plan plan =
                new Plan(key -> now.mayWrite(key.collection(), key.id()) && !kept.mayWrite(key.collection(), key.id())
                        ? new SendQueue.Retry(key)
                        : null);
        collections.forEach(collection -> plan.search(collection, now.write(), shift.gained()));
        return plan;
    }

    @Override
    long tagOf(String collection) {
        return sets.served().write().namesSets(collection)
                ? sets.served().members().hash().low()
                : 0;
    }
}
