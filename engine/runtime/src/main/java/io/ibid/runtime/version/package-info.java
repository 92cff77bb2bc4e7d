/** The version of this build. */
@NullMarked
package io.ibid.runtime.version;

import org.jspecify.annotations.NullMarked;
