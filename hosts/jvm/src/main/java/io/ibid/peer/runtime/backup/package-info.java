/** Holds a consistent view of a database's folder while the server or a command writes a backup of it. */
@NullMarked
package io.ibid.peer.runtime.backup;

import org.jspecify.annotations.NullMarked;
