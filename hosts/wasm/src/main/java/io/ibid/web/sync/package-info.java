/**
 * The browser's effects for sync: HTTP requests, WebSockets, and the rules for tabs that send their calls again to a new
 * leader. The runtime's {@link io.ibid.runtime.login.Logins} and {@link io.ibid.runtime.sync.Dialling} drive them.
 */
@NullMarked
package io.ibid.web.sync;

import org.jspecify.annotations.NullMarked;
