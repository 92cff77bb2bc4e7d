package io.ibid.server.database;

/** A server's continuous backup. The module {@code ibid-cluster} implements it, because it has the object store. */
public interface Archive {
    /** Archives a database until it closes, once {@link #start} has been called. On a single server, the main database comes first. A server of a cluster adds a database in each term. */
    DatabaseArchive add(HostedDatabase database);

    /**
     * Begins to archive, after the server has added the databases that it has.
     *
     * @throws io.ibid.core.error.IbidException if the archive has changes that those databases lack
     */
    void start();
}
