package io.ibid.peer.transport;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@ExtendWith(OnConscrypt.class)
class ConscryptRoutedQueryTest extends RoutedQueryTest {}
