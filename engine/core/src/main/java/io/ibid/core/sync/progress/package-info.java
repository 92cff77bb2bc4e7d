/**
 * How far sync with each remote peer has come, across sessions.
 *
 * <p>{@link io.ibid.core.sync.progress.PeerProgress} holds a peer's position in both directions, and
 * {@link io.ibid.core.sync.progress.PeerRegistry} stores and expires those positions. A
 * {@link io.ibid.core.sync.progress.ResumeToken} states which changes have arrived here, and
 * {@link io.ibid.core.sync.progress.Deliveries} which of our changes have arrived elsewhere.
 */
@NullMarked
package io.ibid.core.sync.progress;

import org.jspecify.annotations.NullMarked;
