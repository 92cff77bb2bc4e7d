/** Delivers the results of observed queries to listeners. {@link io.ibid.runtime.observer.Observers} starts them. */
@NullMarked
package io.ibid.runtime.observer;

import org.jspecify.annotations.NullMarked;
