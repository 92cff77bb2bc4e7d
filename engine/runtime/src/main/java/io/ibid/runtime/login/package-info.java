/**
 * A device's logins at its servers: the protocol, renewals, the application's expiration handlers, and the saved
 * logins. Begin with {@link io.ibid.runtime.login.Logins}. A host supplies the effects as a
 * {@link io.ibid.runtime.login.LoginHost}.
 */
@NullMarked
package io.ibid.runtime.login;

import org.jspecify.annotations.NullMarked;
