/** Values whose owners notify their watchers, so that nothing polls them. */
@NullMarked
package io.ibid.runtime.watch;

import org.jspecify.annotations.NullMarked;
