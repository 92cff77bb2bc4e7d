/** {@code ./ibid bench links}: the bytes and the time that a transfer takes on a link that is slow, or breaks. */
@NullMarked
package io.ibid.bench.links;

import org.jspecify.annotations.NullMarked;
