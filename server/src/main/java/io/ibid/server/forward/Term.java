package io.ibid.server.forward;

import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.server.database.HostedDatabase;

/**
 * One period in which this server leads a database.
 *
 * @param requests those that a release waits for
 */
record Term(HostedDatabase database, Barrier barrier, InFlight requests) {}
