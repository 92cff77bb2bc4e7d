package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.peer.platform.Platform;
import io.ibid.peer.platform.TlsProvider;
import org.conscrypt.Conscrypt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Links and tunnels as below Android's API 29, where the system has no ALPN and the app brings Conscrypt. */
@Tag("long")
class OldAndroidRoutedQueryTest extends RoutedQueryTest {
    @BeforeAll
    static void hideSystemTls() {
        assumeTrue(Conscrypt.isAvailable(), "Conscrypt has no native library for this system");
        System.setProperty("ibid.systemTls", "false");
        assertThat(Platform.current().tls()).isEqualTo(TlsProvider.CONSCRYPT);
    }

    @AfterAll
    static void showSystemTls() {
        System.clearProperty("ibid.systemTls");
    }
}
