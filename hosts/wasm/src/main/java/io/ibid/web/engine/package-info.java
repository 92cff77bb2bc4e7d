/** The single thread of a worker: {@link Loop}. */
@NullMarked
package io.ibid.web.engine;

import org.jspecify.annotations.NullMarked;
