/** What goes wrong: faults at random times, storms that aim at messages in flight, and restored backups. */
@NullMarked
package io.ibid.simulation.fault;

import org.jspecify.annotations.NullMarked;
