/**
 * The mechanics of HTTP on Helidon's web server: the port, timeouts, bodies, formats and errors. It knows no routes.
 */
@NullMarked
package io.ibid.server.http;

import org.jspecify.annotations.NullMarked;
