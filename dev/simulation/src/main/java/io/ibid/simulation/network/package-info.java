/** Virtual time, and connections that delay frames, break and partition. */
@NullMarked
package io.ibid.simulation.network;

import org.jspecify.annotations.NullMarked;
