package io.ibid.server.http;

import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How bodies and answers are written. An answer is its head, its rows and its tail, one after the other. */
public sealed interface Format permits JsonFormat, CborFormat {

    Format JSON = new JsonFormat();
    Format CBOR = new CborFormat();

    /** A media range up to its parameter {@code q}. */
    Pattern QUALITY = Pattern.compile("[^,]*;\\s*q=(\\d(\\.\\d*)?)");

    String mediaType();

    /** @throws io.ibid.core.value.MalformedException saying what is wrong and where */
    Value parse(byte[] body, ParseBudget budget);

    /** An encoder for the rows of one answer; confined to the thread that runs its statement. */
    RowEncoder rows();

    byte[] head(Summary summary);

    /** In pieces of about {@code HTTP_IDS_PIECE_BYTES}, since it may name millions of ids. */
    void tail(Summary summary, Consumer<byte[]> pieces);

    byte[] encode(Value value);

    /**
     * What stands before the rows of an object that has these members, at least one, and then a list of so many rows.
     */
    byte[] openList(Value.Struct members, String name, int count);

    /** What stands after those rows. */
    void closeList(Consumer<byte[]> pieces);

    /** Encodes one row after the other, with what stands between them. */
    interface RowEncoder {
        byte[] encode(Row row);
    }

    /** The format of a body by its {@code Content-Type}, JSON when there is none, null when it is neither. */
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
     * The format of the answer: CBOR when {@code Accept} gives it a higher quality than JSON, or the same and names it
     * first.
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

    /** The quality of the media range at this position of an {@code Accept} header; 0 for a negative position. */
    private static double quality(String accept, int at) {
        if (at < 0) {
            return 0;
        }
        Matcher quality = QUALITY.matcher(accept).region(at, accept.length());
        return quality.lookingAt() ? Double.parseDouble(quality.group(1)) : 1;
    }
}
