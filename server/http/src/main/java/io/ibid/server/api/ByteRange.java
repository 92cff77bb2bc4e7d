package io.ibid.server.api;

import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The part of a blob that a {@code Range} header requests (RFC 9110, section 14).
 *
 * @param end exclusive
 */
record ByteRange(long start, long end) {
    private static final Pattern SINGLE = Pattern.compile("(?i)bytes= *([0-9]*)-([0-9]*)");

    /**
     * Parses the header. Returns null if the whole blob is to be sent, because the header is malformed, names another
     * unit, or has several ranges.
     *
     * @throws Rejection 416 if the range selects no byte of the blob
     */
    static @Nullable ByteRange of(String header, long length) {
        Matcher range = SINGLE.matcher(header.strip());
        if (!range.matches()) {
            return null;
        }
        String first = range.group(1);
        String last = range.group(2);
        if (last.isEmpty()) {
            return first.isEmpty() ? null : satisfiable(number(first), length, length);
        }
        if (first.isEmpty()) {
            return satisfiable(Math.max(0, length - number(last)), length, length);
        }
        return number(last) < number(first)
                ? null
                : satisfiable(number(first), Math.min(number(last), length - 1) + 1, length);
    }

    private static long number(String digits) {
        return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
    }

    private static ByteRange satisfiable(long start, long end, long length) {
        if (start >= end) {
            throw new Failure(
                            416,
                            "http/range-not-satisfiable",
                            "the range selects none of the attachment's " + length + " bytes")
                    .with("Content-Range", "bytes */" + length)
                    .rejection();
        }
        return new ByteRange(start, end);
    }

    /** Returns the value of {@code Content-Range}. */
    String header(long length) {
        return "bytes " + start + "-" + (end - 1) + "/" + length;
    }
}
