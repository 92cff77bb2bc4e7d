/** The rows {@code cluster/*}: three servers on three Kafka brokers, all as processes on this machine. */
@NullMarked
package io.ibid.bench.cluster;

import org.jspecify.annotations.NullMarked;
