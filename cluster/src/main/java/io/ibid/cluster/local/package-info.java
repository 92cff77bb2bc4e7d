/**
 * Runs Kafka's brokers and Ibid's servers as processes on this machine, for {@code ./ibid kafka}, the demo, the benchmarks and the tests.
 * A server uses nothing of this package.
 *
 * <p>{@link io.ibid.cluster.local.LocalKafka} starts brokers from {@link io.ibid.cluster.local.KafkaJars}, which are never on the class
 * path of this JVM. Each is a {@link io.ibid.cluster.local.ChildProcess} that can be killed, paused and restarted. {@link
 * io.ibid.cluster.local.LocalCluster} does the same for servers, and {@link io.ibid.cluster.local.Clients} put them under load.
 */
@NullMarked
package io.ibid.cluster.local;

import org.jspecify.annotations.NullMarked;
