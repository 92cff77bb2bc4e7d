/**
 * Fault injection: faults at random times, storms that aim at messages in flight, damaged files and restored backups.
 */
@NullMarked
package io.ibid.simulation.fault;

import org.jspecify.annotations.NullMarked;
