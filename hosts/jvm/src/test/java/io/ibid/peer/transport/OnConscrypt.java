package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.security.NoSuchAlgorithmException;
import java.security.Security;
import javax.net.ssl.SSLContext;
import org.conscrypt.Conscrypt;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Makes Conscrypt, which is Android's TLS, the first provider of the JVM while a test class runs. */
public final class OnConscrypt implements BeforeAllCallback, AfterAllCallback {
    private static final String NAME = "Conscrypt";

    public static void install() throws NoSuchAlgorithmException {
        assumeTrue(Conscrypt.isAvailable(), "Conscrypt has no native library for this system");
        Security.insertProviderAt(Conscrypt.newProvider(), 1);
        assertThat(SSLContext.getInstance("TLS").getProvider().getName()).isEqualTo(NAME);
    }

    public static void remove() {
        Security.removeProvider(NAME);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws NoSuchAlgorithmException {
        install();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        remove();
    }
}
