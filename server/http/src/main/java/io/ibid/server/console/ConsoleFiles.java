package io.ibid.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.ibid.server.database.Databases;
import io.ibid.server.http.Gzip;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Serves the console without a key: its page at {@code /}, and its files below {@code /console/}. Both paths may begin
 * with the id of a database. The page has only relative links, so it also works under a proxy's prefix. No rate limit
 * applies, so each file is prepared only once.
 */
public final class ConsoleFiles implements Filter {
    private static final Pattern FILE =
            Pattern.compile("(?:/(?<database>[\\w-]+))?/console/(?<name>main\\.js|main\\.css|logo\\.svg)");

    private static final Pattern PAGE = Pattern.compile("/|/(?<database>[\\w-]+)/?");

    /**
     * The content security policy. The nonce admits the style sheet that CodeMirror generates, and previews of
     * attachments need {@code blob:} URLs.
     */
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
    private final Map<String, Asset> assets = new ConcurrentHashMap<>();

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
        String page = Bundler.resource("index.html");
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
        if (!matches(file)) {
            return false;
        }
        assets.computeIfAbsent(file.group("name"), ConsoleFiles::prepare).send(exchange);
        return true;
    }

    private static Asset prepare(String name) {
        return switch (name) {
            case "main.js" -> new Asset("text/javascript; charset=utf-8", Bundler.script(Bundler::resource));
            case "main.css" -> new Asset("text/css; charset=utf-8", Bundler.styleSheet(Bundler::resource));
            default -> new Asset("image/svg+xml", Bundler.resource(name));
        };
    }

    /** A file that is ready to send. A browser caches it, and revalidates it on each load. */
    private static final class Asset {
        private final String mediaType;
        private final byte[] plain;
        private final byte[] compressed;
        private final String etag;

        Asset(String mediaType, String text) {
            this.mediaType = mediaType;
            this.plain = text.getBytes(UTF_8);
            ByteArrayOutputStream buffer = new ByteArrayOutputStream();
            try (OutputStream out = Gzip.compressing(buffer)) {
                out.write(plain);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            this.compressed = buffer.toByteArray();
            CRC32C checksum = new CRC32C();
            checksum.update(plain);
            this.etag = "W/\"" + Long.toHexString(checksum.getValue()) + "\"";
        }

        void send(Exchange exchange) {
            exchange.response()
                    .header("Cache-Control", "no-cache")
                    .header("ETag", etag)
                    .header("Vary", "Accept-Encoding")
                    .header("X-Content-Type-Options", "nosniff");
            if (etag.equals(exchange.header(HeaderNames.IF_NONE_MATCH))) {
                exchange.response().status(Status.NOT_MODIFIED_304).send();
            } else if (Gzip.isAccepted(exchange.header(HeaderNames.ACCEPT_ENCODING))) {
                exchange.response().header(HeaderNames.CONTENT_ENCODING, "gzip");
                exchange.sendUncompressed(200, mediaType, compressed.length, out -> out.write(compressed));
            } else {
                exchange.sendUncompressed(200, mediaType, plain.length, out -> out.write(plain));
            }
        }
    }
}
