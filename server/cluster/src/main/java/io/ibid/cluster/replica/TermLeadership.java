package io.ibid.cluster.replica;

import io.ibid.core.env.Blobs;
import io.ibid.core.replication.Term;
import io.ibid.core.storage.Storage;
import io.ibid.peer.runtime.folder.Leadership;

/** The storage, the blobs and the read barrier with which the database of one {@link Term} is opened. */
record TermLeadership(Monitor monitor, Term term, Storage storage, ReplicaObjects objects) implements Leadership {

    TermLeadership(Monitor monitor, Term term, ReplicaObjects objects) {
        this(monitor, term, new TermStorage(monitor, term), objects);
    }

    @Override
    public Blobs blobs(Blobs local) {
        return objects.blobs(term.number(), local);
    }

    @Override
    public long mark() {
        return monitor.get(term::mark);
    }

    @Override
    public void await(long mark) {
        monitor.await(() -> term.passesBarrier(mark));
    }

    @Override
    public void checkAvailable() {
        monitor.run(term::checkAvailable);
    }
}
