/** Logs in at a server, keeps the login on disk, and renews it before it expires. */
@NullMarked
package io.ibid.peer.transport.login;

import org.jspecify.annotations.NullMarked;
