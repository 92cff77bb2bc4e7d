/** Runs the remote queries that a device receives, and lists the peers that it can query. */
@NullMarked
package io.ibid.runtime.remote;

import org.jspecify.annotations.NullMarked;
