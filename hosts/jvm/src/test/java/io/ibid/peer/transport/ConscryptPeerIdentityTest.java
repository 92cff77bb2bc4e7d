package io.ibid.peer.transport;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("long")
@ExtendWith(OnConscrypt.class)
class ConscryptPeerIdentityTest extends PeerIdentityTest {}
