package io.ibid.peer.transport.tls;

import io.ibid.peer.transport.OnConscrypt;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnConscrypt.class)
class ConscryptServerNameTest extends ServerNameTest {}
