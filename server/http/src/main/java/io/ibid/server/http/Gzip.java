package io.ibid.server.http;

import static io.ibid.server.threshold.ListenerThreshold.HTTP_GZIP_RESPONSE_BYTES;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Compresses responses. */
public final class Gzip {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final Pattern ZERO_QUALITY = Pattern.compile("\\s*q\\s*=\\s*0(\\.0*)?\\s*");

    private Gzip() {}

    /** Returns whether a response is long enough to benefit from compression. */
    public static boolean isWorthwhile(long length) {
        return HTTP_GZIP_RESPONSE_BYTES.isReachedBy(length);
    }

    /** Returns whether an {@code Accept-Encoding} header allows gzip, by name or else by {@code *}. */
    public static boolean isAccepted(@Nullable String acceptEncoding) {
        if (acceptEncoding == null) {
            return false;
        }
        boolean acceptsAny = false;
        for (String entry : acceptEncoding.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] parts = entry.split(";", 2);
            boolean isWanted =
                    parts.length == 1 || !ZERO_QUALITY.matcher(parts[1]).matches();
            switch (parts[0].strip()) {
                case "gzip", "x-gzip" -> {
                    return isWanted;
                }
                case "*" -> acceptsAny = isWanted;
                default -> {}
            }
        }
        return acceptsAny;
    }

    /** Compresses at the fastest level. Closing the result closes the stream. */
    public static OutputStream compressing(OutputStream out) throws IOException {
        return new FastStream(out);
    }

    private static final class FastStream extends GZIPOutputStream {
        FastStream(OutputStream out) throws IOException {
            super(out, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
