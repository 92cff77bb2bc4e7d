/** Runs one database on the single thread of a worker, and routes the calls of its pages. */
@NullMarked
package io.ibid.web.engine;

import org.jspecify.annotations.NullMarked;
