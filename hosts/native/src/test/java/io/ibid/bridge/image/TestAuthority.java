package io.ibid.bridge.image;

import io.ibid.peer.transport.tls.Pem;
import io.ibid.testkit.Command;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A key for 127.0.0.1, whose certificate is its own authority. */
public record TestAuthority(KeyStore keys) {
    private static final String PASSWORD = "password";

    public static TestAuthority create(Path folder, String name) throws Exception {
        Path file = folder.resolve(name + ".p12");
        Command.of(Command.JDK.resolve("bin/keytool"), "-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC")
                .arguments(
                        "-dname", "CN=" + name, "-ext", "san=ip:127.0.0.1", "-keystore", file, "-storepass", PASSWORD)
                .output();
        return new TestAuthority(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()));
    }

    public X509Certificate certificate() throws Exception {
        return (X509Certificate) keys.getCertificate("mykey");
    }

    public String pem() throws Exception {
        return Pem.of(certificate());
    }

    public SSLContext serverContext() throws Exception {
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(keys, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }
}
