/**
 * One server of a cluster. {@link io.ibid.cluster.node.ClusterNode} connects the control topic, placement and replicas
 * with the HTTP server.
 */
@NullMarked
package io.ibid.cluster.node;

import org.jspecify.annotations.NullMarked;
