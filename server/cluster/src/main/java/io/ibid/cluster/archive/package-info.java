/**
 * The continuous backup of a server or a cluster, built from the cluster's encoding of writes, its object store and ordinary
 * backups. {@link io.ibid.cluster.archive.ContinuousArchive} or {@link io.ibid.cluster.archive.ClusterArchive} writes it, {@link io.ibid.cluster.archive.ArchiveRestore}
 * reads it, and {@code docs/internals/archive.md} has the rules and the format.
 */
@NullMarked
package io.ibid.cluster.archive;

import org.jspecify.annotations.NullMarked;
