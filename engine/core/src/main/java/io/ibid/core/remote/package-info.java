/**
 * Remote queries: a server or a peer sends a statement to devices, and each responds with its rows. A server asks its
 * own devices on a side channel, on which responses yield to documents. All other requests go through the tunnels of
 * {@link io.ibid.core.route}.
 */
@NullMarked
package io.ibid.core.remote;

import org.jspecify.annotations.NullMarked;
