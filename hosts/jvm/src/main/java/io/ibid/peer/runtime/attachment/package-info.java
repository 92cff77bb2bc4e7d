/** The blocking calls, streams and handles that the JVM adds to {@link io.ibid.runtime.attachment}. */
@NullMarked
package io.ibid.peer.runtime.attachment;

import org.jspecify.annotations.NullMarked;
