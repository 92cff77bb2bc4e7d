package io.ibid.suite;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.Stream;

/** Hashes of contents, as hexadecimal text. */
final class InputHash {
    private static final int BYTES = 16;

    private InputHash() {}

    static String of(String... parts) {
        return of(Stream.of(parts));
    }

    static String of(Stream<String> parts) {
        return of(parts.collect(joining("\0")).getBytes(UTF_8));
    }

    static String of(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has SHA-256", e);
        }
    }
}
