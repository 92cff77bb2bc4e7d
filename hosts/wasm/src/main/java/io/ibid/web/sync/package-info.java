/**
 * The browser's effects for sync: HTTP requests and WebSockets. The runtime's {@link io.ibid.runtime.login.Logins} and
 * {@link io.ibid.runtime.sync.Dialling} drive them.
 */
@NullMarked
package io.ibid.web.sync;

import org.jspecify.annotations.NullMarked;
