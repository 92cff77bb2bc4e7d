/**
 * The values that statements accept and return: {@link io.ibid.serialization.DittoCborSerializable} and its subclasses.
 */
@NullMarked
package io.ibid.serialization;

import org.jspecify.annotations.NullMarked;
