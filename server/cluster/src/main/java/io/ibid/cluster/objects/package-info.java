/**
 * What a cluster keeps in its object store: the data of large attachments, and checkpoints, which allow it to trim the
 * log. {@link io.ibid.cluster.objects.ClusterObjects} is the entry point, and {@code docs/internals/replication.md} has
 * the rules and the layout.
 */
@NullMarked
package io.ibid.cluster.objects;

import org.jspecify.annotations.NullMarked;
