/** The encoding of frames on a link. */
@NullMarked
package io.ibid.runtime.link;

import org.jspecify.annotations.NullMarked;
