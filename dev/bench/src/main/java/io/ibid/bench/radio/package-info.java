/** Sync over a simulated Bluetooth radio. No figure comes from a real one. */
@NullMarked
package io.ibid.bench.radio;

import org.jspecify.annotations.NullMarked;
