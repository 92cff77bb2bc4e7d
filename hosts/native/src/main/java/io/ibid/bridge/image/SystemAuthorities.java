package io.ibid.bridge.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.core.env.Logs;
import io.ibid.core.platform.AboveApi26;
import io.ibid.peer.transport.tls.Pem;
import io.ibid.peer.transport.tls.TrustedCertificates;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The certificate authorities of the system on which the library runs. {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR}
 * replace them. Thread-safe.
 */
@AboveApi26("Only a runtime that ibid.c has created uses it")
public final class SystemAuthorities {
    private static final Logger log = Logs.of(SystemAuthorities.class);

    /** The CA bundles of Debian and Arch, Fedora and its successor, SUSE, and Alpine and macOS. */
    private static final List<String> BUNDLES = List.of(
            "etc/ssl/certs/ca-certificates.crt",
            "etc/pki/tls/certs/ca-bundle.crt",
            "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "etc/ssl/ca-bundle.pem",
            "etc/ssl/cert.pem");

    private static final String FOLDER = "etc/ssl/certs";
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";

    /** A system's bundle has about 200 KB. */
    static final int FILE_BYTES_MAX = 8 << 20;

    private static @Nullable SSLContext loaded;

    private SystemAuthorities() {}

    /** Returns the library's default context. It reads the authorities on the first call, or until it finds one. */
    public static synchronized SSLContext context() {
        if (loaded != null) {
            return loaded;
        }
        List<X509Certificate> authorities = read(System.getenv(), new File("/"));
        try {
            SSLContext context = TrustedCertificates.trusting(authorities).context();
            if (authorities.isEmpty()) {
                log.warn("No server can be trusted, because no certificate authority was found. Install the package"
                        + " ca-certificates, or check SSL_CERT_FILE and SSL_CERT_DIR.");
            } else {
                loaded = context;
            }
            return context;
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException("cannot use the system's certificate authorities: " + failed, failed);
        }
    }

    static List<X509Certificate> read(Map<String, String> environment, File root) {
        Set<X509Certificate> authorities = new LinkedHashSet<>();
        String file = environment.getOrDefault("SSL_CERT_FILE", "");
        String folders = environment.getOrDefault("SSL_CERT_DIR", "");
        if (!file.isEmpty() || !folders.isEmpty()) {
            Stream<File> inFolders =
                    named(Stream.of(folders.split(File.pathSeparator, -1))).flatMap(SystemAuthorities::filesIn);
            Stream.concat(named(Stream.of(file)), inFolders).forEach(bundle -> addFrom(bundle, authorities));
        } else if (File.separatorChar == '\\') {
            addFromWindows(authorities);
        } else {
            systemFiles(root).forEach(bundle -> addFrom(bundle, authorities));
        }
        return List.copyOf(authorities);
    }

    /** Windows downloads a public authority only when its own TLS first needs it, so those of the JDK are added. */
    private static void addFromWindows(Set<X509Certificate> authorities) {
        try {
            File ofJdk = new File(System.getProperty("java.home"), "lib/security/cacerts");
            addFrom(KeyStore.getInstance(ofJdk, (char[]) null), authorities);
            KeyStore ofWindows = KeyStore.getInstance("Windows-ROOT");
            ofWindows.load(null, null);
            addFrom(ofWindows, authorities);
        } catch (GeneralSecurityException | IOException unreadable) {
            log.warn("Reading the certificate authorities of Windows failed: {}", unreadable.toString());
        }
    }

    private static void addFrom(KeyStore store, Set<X509Certificate> authorities) throws GeneralSecurityException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate authority) {
                authorities.add(authority);
            }
        }
    }

    private static Stream<File> systemFiles(File root) {
        return BUNDLES.stream()
                .map(bundle -> new File(root, bundle))
                .filter(File::isFile)
                .findFirst()
                .map(Stream::of)
                .orElseGet(() -> filesIn(new File(root, FOLDER)));
    }

    private static Stream<File> named(Stream<String> paths) {
        return paths.filter(path -> !path.isEmpty()).map(File::new);
    }

    private static Stream<File> filesIn(File folder) {
        File[] files = folder.listFiles(File::isFile);
        return files == null ? Stream.empty() : Stream.of(files).sorted();
    }

    /** Adds the certificates of a bundle. If Java rejects one certificate, the others are still added. */
    private static void addFrom(File file, Set<X509Certificate> authorities) {
        String text;
        try (InputStream in = Files.newInputStream(file.toPath())) {
            text = new String(in.readNBytes(FILE_BYTES_MAX), ISO_8859_1);
        } catch (IOException unreadable) {
            log.warn("Reading the certificate authorities in {} failed: {}", file, unreadable.toString());
            return;
        }
        int start = text.indexOf(BEGIN);
        while (start >= 0) {
            int next = text.indexOf(BEGIN, start + 1);
            try {
                authorities.addAll(Pem.certificates(text.substring(start, next < 0 ? text.length() : next)));
            } catch (CertificateException damaged) {
                log.warn("A certificate authority in {} is skipped: {}", file, damaged.getMessage());
            }
            start = next;
        }
    }
}
