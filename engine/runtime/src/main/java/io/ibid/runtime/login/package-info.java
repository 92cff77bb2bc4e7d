/** Logs in to a server, and renews the login. */
@NullMarked
package io.ibid.runtime.login;

import org.jspecify.annotations.NullMarked;
