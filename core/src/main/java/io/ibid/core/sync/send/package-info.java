/**
 * The direction that sends: what the partner wants, in the order of our commits.
 *
 * <p>{@link io.ibid.core.sync.send.Sender} leads. A {@link io.ibid.core.sync.send.ChangeCursor} finds what is new for the {@link
 * io.ibid.core.sync.send.LaneSubscriptions} of the partner, {@link io.ibid.core.sync.send.SendUnit} says when a unit is closed, {@link
 * io.ibid.core.sync.send.SendLane} is its way onto the link. It keeps nothing per partner beyond the session.
 */
@NullMarked
package io.ibid.core.sync.send;

import org.jspecify.annotations.NullMarked;
