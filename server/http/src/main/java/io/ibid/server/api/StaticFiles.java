package io.ibid.server.api;

import io.helidon.common.media.type.MediaType;
import io.helidon.common.media.type.MediaTypes;
import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Filter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the files of a folder, without a key, at the paths that have no route. A path that names a folder serves its
 * {@code index.html}. Hidden files are not served, nor is anything outside the folder, even through a symbolic link.
 */
public final class StaticFiles implements Filter {
    private static final String INDEX = "index.html";

    /** Browsers run modules only with these types. */
    private static final Map<String, String> MODULE_TYPES =
            Map.of("js", "text/javascript", "mjs", "text/javascript", "wasm", "application/wasm");

    private final Path folder;

    /**
     * Creates the filter.
     *
     * @throws IbidException {@code validation/invalid} if there is no such folder
     */
    public StaticFiles(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new IbidException(
                    ErrorCode.VALIDATION, "cannot serve static content from " + folder + ": it is not a folder");
        }
        this.folder = folder;
    }

    @Override
    public void apply(Exchange exchange, Runnable next) {
        String path = exchange.request().path().rawPath();
        boolean isRead =
                exchange.isHead() || exchange.request().prologue().method().equals(Method.GET);
        String name = path.endsWith("/") ? path + INDEX : path;
        Path found = isRead && exchange.route() == null ? find(name) : null;
        if (found != null && Files.isRegularFile(found) && Files.isReadable(found)) {
            send(exchange, found, mediaType(name));
        } else if (found != null && find(name + "/" + INDEX) != null) {
            // The relative links of an index page need the slash.
            exchange.response()
                    .status(Status.MOVED_PERMANENTLY_301)
                    .header(HeaderNames.LOCATION, "." + path.substring(path.lastIndexOf('/')) + "/")
                    .send();
        } else {
            next.run();
        }
    }

    /** Returns the real file or folder at a URL-encoded path, or null if there is none that may be served. */
    private @Nullable Path find(String rawPath) {
        try {
            String path = URLDecoder.decode(rawPath.replace("+", "%2B"), StandardCharsets.UTF_8);
            if (!path.startsWith("/") || path.contains("/.") || path.contains("\\")) {
                return null;
            }
            Path root = folder.toRealPath();
            Path found = root.resolve(path.substring(1)).toRealPath();
            return found.startsWith(root) ? found : null;
        } catch (IOException | IllegalArgumentException missingOrMalformed) {
            return null;
        }
    }

    private static String mediaType(String name) {
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        String type = MODULE_TYPES.getOrDefault(
                extension,
                MediaTypes.detectExtensionType(extension).map(MediaType::text).orElse("application/octet-stream"));
        return type.startsWith("text/") ? type + "; charset=utf-8" : type;
    }

    private static void send(Exchange exchange, Path file, String mediaType) {
        try (InputStream in = Files.newInputStream(file)) {
            exchange.response().header(HeaderNames.create("X-Content-Type-Options"), "nosniff");
            exchange.sendUncompressed(200, mediaType, Files.size(file), in::transferTo);
        } catch (IOException e) {
            throw new CloseConnectionException("cannot send the file " + file, e);
        }
    }
}
