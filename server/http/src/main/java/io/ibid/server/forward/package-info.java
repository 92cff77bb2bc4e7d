/**
 * Lets a server accept every request and device, whichever server of its {@link io.ibid.server.forward.Cluster} leads
 * the database.
 */
@NullMarked
package io.ibid.server.forward;

import org.jspecify.annotations.NullMarked;
