/**
 * Authentication: API keys for the HTTP API, and the logins and tokens of devices.
 */
@NullMarked
package io.ibid.server.auth;

import org.jspecify.annotations.NullMarked;
