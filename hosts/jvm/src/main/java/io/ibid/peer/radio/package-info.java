/**
 * Turns a radio that only moves bytes into a transport: advertising tokens, the driver's lifecycle, dials and accepted
 * streams.
 */
@NullMarked
package io.ibid.peer.radio;

import org.jspecify.annotations.NullMarked;
