/**
 * The {@link io.ibid.core.threshold.Threshold thresholds} of the server. Every package of the module may import them.
 */
@NullMarked
package io.ibid.server.threshold;

import org.jspecify.annotations.NullMarked;
