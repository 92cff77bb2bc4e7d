/**
 * Delivers change feeds to Kafka topics, on a single server as in a cluster. The server finds
 * {@link io.ibid.cluster.feed.KafkaSinkType} as a service.
 */
@NullMarked
package io.ibid.cluster.feed;

import org.jspecify.annotations.NullMarked;
