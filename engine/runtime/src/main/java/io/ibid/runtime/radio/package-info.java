/** The interface between a host and the drivers of its short-range radios. */
@NullMarked
package io.ibid.runtime.radio;

import org.jspecify.annotations.NullMarked;
