package io.ibid.server.forward;

import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.server.database.HostedDatabase;

/**
 * One period in which this server leads a database.
 *
 * @param requests the running requests, for which a release waits
 */
record Term(HostedDatabase database, Barrier barrier, InFlight requests) {}
