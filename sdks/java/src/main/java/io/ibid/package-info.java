/**
 * The API of the embedded database. {@link io.ibid.DittoFactory#create} opens a {@link io.ibid.Ditto}. Its getters lead
 * to the API of version 5, whose calls return completion stages. Its public fields {@code store} and {@code sync} offer
 * the same operations as blocking calls. The classes of this package only adapt: they call the open database, and wrap
 * its results.
 */
@NullMarked
package io.ibid;

import org.jspecify.annotations.NullMarked;
