package io.ibid.peer.transport.tls;

import io.ibid.peer.transport.OnConscrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@ExtendWith(OnConscrypt.class)
class ConscryptSharedKeyTest extends SharedKeyTest {}
