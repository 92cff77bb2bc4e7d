/** Remote queries to other devices. */
@NullMarked
package io.ibid.runtime.remote;

import org.jspecify.annotations.NullMarked;
