/**
 * Presence: which peers exist, and how they are connected. Every peer announces itself and its links to its remote peers, which relay the
 * announcement, so that each peer sees the whole mesh that it can reach. A side channel; it knows nothing of documents or sockets.
 */
@NullMarked
package io.ibid.core.mesh;

import org.jspecify.annotations.NullMarked;
