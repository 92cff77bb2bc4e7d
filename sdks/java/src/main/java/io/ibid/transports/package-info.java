/** The configuration of transports: how a peer connects to others, and how it accepts their connections. */
@NullMarked
package io.ibid.transports;

import org.jspecify.annotations.NullMarked;
