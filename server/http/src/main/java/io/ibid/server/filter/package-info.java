/**
 * Filters for a listener that faces browsers and the internet: CORS, rate limits, repeated requests, and the address of
 * a client behind proxies.
 */
@NullMarked
package io.ibid.server.filter;

import org.jspecify.annotations.NullMarked;
