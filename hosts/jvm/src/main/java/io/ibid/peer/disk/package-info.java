/** Files and directories on disk, written so that both their names and their content survive a power cut. */
@NullMarked
package io.ibid.peer.disk;

import org.jspecify.annotations.NullMarked;
