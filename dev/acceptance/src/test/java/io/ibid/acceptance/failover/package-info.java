/**
 * Three brokers and three servers as processes, which are killed and paused under load.
 * {@link io.ibid.acceptance.failover.Workloads} sends the requests and checks their results.
 */
package io.ibid.acceptance.failover;
