/**
 * Lets a server take every request and device, whichever server of its {@link io.ibid.server.cluster.Cluster} leads the database.
 */
@NullMarked
package io.ibid.server.cluster;

import org.jspecify.annotations.NullMarked;
