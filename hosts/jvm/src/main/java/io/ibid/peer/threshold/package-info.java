/**
 * The {@link io.ibid.core.threshold.Threshold thresholds} of the SDK and of discovery. Every package of the module may
 * import them.
 */
@NullMarked
package io.ibid.peer.threshold;

import org.jspecify.annotations.NullMarked;
