package io.ibid.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.ibid.server.database.Databases;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console without a key: its page at {@code /}, and its files below {@code /console/}. Both paths may begin with the id of a
 * database. The page has only relative links, so it also works under a proxy's prefix.
 */
public final class ConsoleFiles implements Filter {
    private static final Pattern FILE =
            Pattern.compile("(?:/(?<database>[\\w-]+))?/console/(?<name>\\w[\\w./-]*\\.(?<extension>\\w+))");

    private static final Pattern PAGE = Pattern.compile("/|/(?<database>[\\w-]+)/?");

    private static final Map<String, String> MEDIA_TYPES = Map.of(
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /** The nonce admits the import map and the style sheet that CodeMirror generates. Previews of attachments are blobs. */
    private static final String POLICY = String.join(
            "; ",
            "default-src 'none'",
            "script-src 'self' 'nonce-{{nonce}}'",
            "style-src 'self' 'nonce-{{nonce}}'",
            "img-src 'self' blob: data:",
            "media-src blob:",
            "connect-src 'self'",
            "base-uri 'none'",
            "form-action 'none'",
            "frame-ancestors 'none'",
            "require-trusted-types-for 'script'",
            "trusted-types 'none'");

    private final Databases databases;
    private final SecureRandom random = new SecureRandom();

    public ConsoleFiles(Databases databases) {
        this.databases = databases;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        boolean isRead =
                exchange.isHead() || exchange.request().prologue().method().equals(Method.GET);
        String path = exchange.request().path().rawPath();
        if (exchange.route() != null || !isRead || !(trySendPage(exchange, path) || trySendFile(exchange, path))) {
            next.run();
        }
    }

    private boolean matches(Matcher path) {
        return path.matches() && (path.group("database") == null || databases.resolve(path.group("database")) != null);
    }

    private boolean trySendPage(Exchange exchange, String path) {
        if (!matches(PAGE.matcher(path))) {
            return false;
        }
        if (!path.endsWith("/")) {
            exchange.response()
                    .status(Status.FOUND_302)
                    .header(HeaderNames.LOCATION, "." + path + "/")
                    .send();
            return true;
        }
        byte[] randomBytes = new byte[16];
        random.nextBytes(randomBytes);
        String nonce = HexFormat.of().formatHex(randomBytes);
        String page = new String(Objects.requireNonNull(read("index.html")), UTF_8);
        exchange.response()
                .header("Content-Security-Policy", POLICY.replace("{{nonce}}", nonce))
                .header("Cache-Control", "no-store")
                .header("Referrer-Policy", "no-referrer")
                .header("X-Content-Type-Options", "nosniff");
        exchange.send(
                200,
                "text/html; charset=utf-8",
                page.replace("{{nonce}}", nonce).getBytes(UTF_8));
        return true;
    }

    private boolean trySendFile(Exchange exchange, String path) {
        Matcher file = FILE.matcher(path);
        // Without dot segments, a name cannot leave this package.
        if (!matches(file) || path.contains("/.") || path.contains("//")) {
            return false;
        }
        String name = file.group("name");
        String mediaType = MEDIA_TYPES.get(file.group("extension"));
        byte[] content = read(name);
        if (mediaType == null || content == null) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        String etag = "W/\"" + Long.toHexString(checksum.getValue()) + "\"";
        // The path of a library contains its version.
        exchange.response()
                .header("Cache-Control", name.startsWith("lib/") ? "max-age=31536000, immutable" : "no-cache")
                .header("ETag", etag)
                .header("X-Content-Type-Options", "nosniff");
        if (etag.equals(exchange.header(HeaderNames.IF_NONE_MATCH))) {
            exchange.response().status(Status.NOT_MODIFIED_304).send();
        } else {
            exchange.send(200, mediaType, content);
        }
        return true;
    }

    private static byte @Nullable [] read(String name) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(name)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the console's file " + name, e);
        }
    }
}
