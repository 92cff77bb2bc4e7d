package io.ibid.server.forward;

import io.ibid.peer.runtime.OpenDatabase;
import java.time.Duration;

/** This server, as its {@link Cluster} sees it. Thread-safe; the calls for one database must not overlap. */
public interface Member {
    /** Returns the {@code HOST:PORT} on which the other servers reach this one. */
    String address();

    /** Returns the URL of the port for clients. */
    String url();

    /**
     * Starts to serve a database that this server now leads: opens the state of each feature, which may write, and
     * starts sync. The caller owns the database, and keeps it open until {@link #release} has returned. If this throws,
     * nothing needs to be released.
     */
    void serve(OpenDatabase database, Barrier barrier);

    /**
     * Stops serving a database, because this server resigns, was deposed, or the database was dropped. New requests
     * wait for the next leader, running statements get a moment to finish, and then the sessions of devices end. Does
     * nothing for a database that is not served.
     */
    void release(String databaseId);

    /** The response of another server. */
    record Reply(int status, String body) {}

    /**
     * Calls a route of another server with the operator's rights. That server handles the request itself, whether or
     * not it leads any database.
     *
     * @param target the path and the query
     * @throws IbidException {@code cluster/unavailable} if no response comes in time
     */
    Reply get(String address, String target, Duration timeout);
}
