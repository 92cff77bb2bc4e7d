/**
 * The direction that receives: stages what a partner sends and applies each unit in one commit.
 *
 * <p>{@link io.ibid.core.sync.receive.Receiver} leads. {@link io.ibid.core.sync.receive.Staging} holds what has come, in memory or in
 * the scratch storage, {@link io.ibid.core.sync.receive.UnitApplier} has it applied once the CUT is there, and {@link
 * io.ibid.core.sync.receive.TokenTracker} knows where to go on after a break.
 */
@NullMarked
package io.ibid.core.sync.receive;

import org.jspecify.annotations.NullMarked;
