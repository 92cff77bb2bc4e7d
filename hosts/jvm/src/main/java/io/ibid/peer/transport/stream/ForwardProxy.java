package io.ibid.peer.transport.stream;

import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the JVM's forward proxy its password, by Basic authentication.
 *
 * <p>The password goes into each request's {@code Proxy-Authorization}, which a client sends to a proxy and never to
 * the server. An {@link Authenticator} on the JDK's client would turn every 401 without a challenge, such as a rejected
 * login, into an I/O error.
 */
public final class ForwardProxy {
    /** The JDK lists Basic here by default, and reads the property once, when its HTTP client is first used. */
    private static final String DISABLED_FOR_TUNNELS = "jdk.http.auth.tunneling.disabledSchemes";

    private static final String DISABLED_FOR_FORWARDING = "jdk.http.auth.proxying.disabledSchemes";

    public static final int AUTHENTICATION_REQUIRED = 407;
    public static final String REMEDY = "; the proxy needs a valid password: start the JVM with -Dhttps.proxyUser=USER,"
            + " -Dhttps.proxyPassword=PASSWORD and -D" + DISABLED_FOR_TUNNELS + "=";

    private ForwardProxy() {}

    /**
     * Lets the JDK send a password for a tunnel, if the user has configured a password and has not set the property.
     * Call it early.
     */
    public static void allowConfiguredPassword() {
        boolean hasPassword = fromProperties("https") != null || fromProperties("http") != null;
        if (hasPassword && System.getProperty(DISABLED_FOR_TUNNELS) == null) {
            System.setProperty(DISABLED_FOR_TUNNELS, "");
        }
    }

    /**
     * Adds the header to a request that passes through a proxy whose password is known.
     *
     * @param url a URL with the scheme http, https, ws or wss
     */
    public static void authorize(URI url, BiConsumer<String, String> headers) {
        URI target = asHttp(url);
        InetSocketAddress proxy = proxyFor(target);
        PasswordAuthentication login = proxy == null ? null : loginAt(proxy, target.getScheme());
        if (login != null) {
            byte[] pair =
                    (login.getUserName() + ":" + new String(login.getPassword())).getBytes(StandardCharsets.UTF_8);
            headers.accept("Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
        }
    }

    /**
     * Like {@link #authorize}, for a {@code CONNECT}. Like the JDK, it withholds the password unless the user has
     * allowed Basic for tunnels.
     */
    public static void authorizeTunnel(URI url, BiConsumer<String, String> headers) {
        allowConfiguredPassword();
        if (allowsBasic(DISABLED_FOR_TUNNELS, "Basic")) {
            authorize(url, headers);
        }
    }

    /**
     * Like {@link #authorize}, for a plain request that the proxy forwards, unless the user has forbidden Basic for
     * those.
     */
    public static void authorizeForwarding(URI url, BiConsumer<String, String> headers) {
        if (allowsBasic(DISABLED_FOR_FORWARDING, "")) {
            authorize(url, headers);
        }
    }

    private static boolean allowsBasic(String property, String jdkDefault) {
        String set = System.getProperty(property);
        String disabled = set != null ? set : fromNetProperties(property, jdkDefault);
        return !disabled.toLowerCase(Locale.ROOT).contains("basic");
    }

    /** Reads the JDK's {@code conf/net.properties}. Android has no such file. */
    private static String fromNetProperties(String property, String jdkDefault) {
        try (InputStream in =
                Files.newInputStream(Path.of(System.getProperty("java.home", ""), "conf", "net.properties"))) {
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty(property, "");
        } catch (IOException | IllegalArgumentException unreadable) {
            return jdkDefault;
        }
    }

    private static URI asHttp(URI url) {
        return URI.create(url.toString().replaceFirst("^ws", "http"));
    }

    /** Returns the JVM's HTTP proxy for a URL, or null if there is none. */
    public static @Nullable InetSocketAddress proxyFor(URI target) {
        ProxySelector selector = ProxySelector.getDefault();
        List<Proxy> proxies = selector == null ? List.of() : selector.select(asHttp(target));
        return !proxies.isEmpty() && proxies.getFirst().type() == Proxy.Type.HTTP
                ? (InetSocketAddress) proxies.getFirst().address()
                : null;
    }

    private static @Nullable PasswordAuthentication loginAt(InetSocketAddress proxy, String scheme) {
        PasswordAuthentication configured = fromProperties(scheme);
        return configured != null
                ? configured
                : Authenticator.requestPasswordAuthentication(
                        proxy.getHostString(),
                        proxy.getAddress(),
                        proxy.getPort(),
                        "http",
                        "",
                        "Basic",
                        null,
                        Authenticator.RequestorType.PROXY);
    }

    private static @Nullable PasswordAuthentication fromProperties(String scheme) {
        String user = System.getProperty(scheme + ".proxyUser");
        String password = System.getProperty(scheme + ".proxyPassword");
        return user == null || password == null ? null : new PasswordAuthentication(user, password.toCharArray());
    }
}
