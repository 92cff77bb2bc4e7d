/** The single thread of a worker ({@link Loop}), and the calls of its pages ({@link Calls}). */
@NullMarked
package io.ibid.web.engine;

import org.jspecify.annotations.NullMarked;
