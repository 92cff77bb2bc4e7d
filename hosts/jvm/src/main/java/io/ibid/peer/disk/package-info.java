/** Files and directories whose names survive a power cut as well as their content. */
@NullMarked
package io.ibid.peer.disk;

import org.jspecify.annotations.NullMarked;
