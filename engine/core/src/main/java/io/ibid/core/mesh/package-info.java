/**
 * Presence: which peers exist, and how they are connected. Every peer announces itself and its links to its remote
 * peers, which relay the announcement, so that each peer sees the whole mesh that it can reach. A side channel; it
 * knows nothing of documents or sockets.
 *
 * <p>The connection rule reads that graph to choose the discovered peers to connect to. Start at
 * {@link io.ibid.core.mesh.ConnectionChooser}.
 */
@NullMarked
package io.ibid.core.mesh;

import org.jspecify.annotations.NullMarked;
