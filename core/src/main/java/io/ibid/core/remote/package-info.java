/**
 * Remote queries: a server sends a statement to the devices that are connected to it, and each responds with its rows. A side channel, on
 * which responses yield to documents.
 */
@NullMarked
package io.ibid.core.remote;

import org.jspecify.annotations.NullMarked;
