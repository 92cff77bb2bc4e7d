/**
 * What a cluster keeps in its object store: checkpoints, behind which it trims the log, and the contents of large
 * attachments. {@link io.ibid.cluster.objects.ClusterObjects} is the entry point, and
 * {@code docs/internals/replication.md} has the rules and the layout.
 */
@NullMarked
package io.ibid.cluster.objects;

import org.jspecify.annotations.NullMarked;
