/** The named thresholds of the runtime and of the SDKs. */
@NullMarked
package io.ibid.runtime.threshold;

import org.jspecify.annotations.NullMarked;
