/**
 * The JVM's effects for the runtime's logins: HTTP requests and the thread of an expiration handler.
 * {@link io.ibid.peer.transport.login.BlockingLogins} offers the logins to threads that may block.
 */
@NullMarked
package io.ibid.peer.transport.login;

import org.jspecify.annotations.NullMarked;
