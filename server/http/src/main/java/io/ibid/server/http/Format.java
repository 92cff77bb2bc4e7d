package io.ibid.server.http;

import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of request bodies and responses. A response consists of its head, its rows and its tail, in that order.
 */
public sealed interface Format permits JsonFormat, CborFormat {

    Format JSON = new JsonFormat();
    Format CBOR = new CborFormat();

    /** Matches a media range up to its parameter {@code q}. */
    Pattern QUALITY = Pattern.compile("[^,]*;\\s*q=(\\d(\\.\\d*)?)");

    String mediaType();

    /**
     * Parses a body.
     *
     * @throws io.ibid.core.value.MalformedException with the error and its position
     */
    Value parse(byte[] body, ParseBudget budget);

    /** Returns an encoder for the rows of one response. It is confined to the thread that runs the statement. */
    RowEncoder rows();

    byte[] head(Summary summary);

    /** Writes the tail in pieces of about {@code HTTP_IDS_PIECE_BYTES}, since it may list millions of ids. */
    void tail(Summary summary, Consumer<byte[]> pieces);

    byte[] encode(Value value);

    /**
     * Returns the bytes before the rows of an object that has these members, at least one, and then a list of
     * {@code count} rows.
     */
    byte[] openList(Value.Struct members, String name, int count);

    /** Writes the bytes after the rows of {@link #openList}. */
    void closeList(Consumer<byte[]> pieces);

    /** Encodes consecutive rows, including the separators between them. */
    interface RowEncoder {
        byte[] encode(Row row);
    }

    /**
     * Returns the format of a body by its {@code Content-Type}: JSON if there is no such header, and null for an
     * unsupported type.
     */
    static @Nullable Format ofContentType(@Nullable String header) {
        if (header == null || header.isBlank()) {
            return JSON;
        }
        String[] parts = header.toLowerCase(Locale.ROOT).split(";", -1);
        for (int i = 1; i < parts.length; i++) {
            String parameter = parts[i].strip().replace("\"", "");
            if (parameter.startsWith("charset=") && !parameter.equals("charset=utf-8")) {
                return null;
            }
        }
        return switch (parts[0].strip()) {
            case "application/json" -> JSON;
            case "application/cbor" -> CBOR;
            default -> null;
        };
    }

    /**
     * Returns the format of the response. It is CBOR if {@code Accept} gives CBOR a higher quality than JSON, or gives
     * both the same and names CBOR first.
     */
    static Format ofAccept(@Nullable String header) {
        String accept = header == null ? "" : header.toLowerCase(Locale.ROOT);
        int cborAt = accept.indexOf(CBOR.mediaType());
        if (cborAt < 0) {
            return JSON;
        }
        int jsonAt = accept.indexOf("application/json");
        double cbor = quality(accept, cborAt);
        double json = quality(accept, jsonAt >= 0 ? jsonAt : accept.indexOf("/*"));
        return cbor > json || (cbor == json && cbor > 0 && (jsonAt < 0 || cborAt < jsonAt)) ? CBOR : JSON;
    }

    /**
     * Returns the quality of the media range at this position of an {@code Accept} header, or 0 for a negative
     * position.
     */
    private static double quality(String accept, int at) {
        if (at < 0) {
            return 0;
        }
        Matcher quality = QUALITY.matcher(accept).region(at, accept.length());
        return quality.lookingAt() ? Double.parseDouble(quality.group(1)) : 1;
    }
}
