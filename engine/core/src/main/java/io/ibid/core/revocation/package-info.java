/** Keeps the revocations of a database, and passes them from peer to peer on a side channel. */
@NullMarked
package io.ibid.core.revocation;

import org.jspecify.annotations.NullMarked;
