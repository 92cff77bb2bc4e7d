/** Tests of how a correct peer handles remote peers that violate the protocol, over real sockets. */
@NullMarked
package io.ibid.peer.hostile;

import org.jspecify.annotations.NullMarked;
