/**
 * The code that the Bluetooth LE drivers share: the {@link io.ibid.peer.radio.gatt.GattProfile}, and a stream for links
 * without an L2CAP channel.
 */
@NullMarked
package io.ibid.peer.radio.gatt;

import org.jspecify.annotations.NullMarked;
