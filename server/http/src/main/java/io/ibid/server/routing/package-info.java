/**
 * Routes a request to its handler. The {@link io.ibid.server.routing.Dispatcher} finds the route and the database, runs
 * the filters, checks the role of the {@link io.ibid.server.routing.Principal}, and calls the handler with an
 * {@link io.ibid.server.routing.Exchange}.
 */
@NullMarked
package io.ibid.server.routing;

import org.jspecify.annotations.NullMarked;
