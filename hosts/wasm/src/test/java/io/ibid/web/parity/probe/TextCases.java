package io.ibid.web.parity.probe;

import static io.ibid.web.parity.probe.Transcript.calls;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.platform.ArrayViews;
import io.ibid.core.platform.Crc32c;
import io.ibid.core.value.Sha256;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * The JDK's strings and bytes, as far as the engine calls them. The characters are older than any runtime's version of
 * Unicode.
 */
final class TextCases {
    private static final List<String> PIECES = List.of(
            "a", "a", "A", "1", "0", "-", "+", ".", "e", ",", "=", " ", "\t", "\0", "\u001f", "\u0085", "\u00a0",
            "\u2003", "\u2028", "é", "ß", "ı", "İ", "ς", "σ", "٣", "中", "\uffff", "😀", "𐐀", "\ud83d", "\ude00");
    private static final List<String> URL_PIECES =
            List.of("a", "b.c", "1.2.3.4", "[::1]", ":80", ":", "/", "?", "#", "@", "%20", "%", " ", "_", "-");

    private static String text(Random random, List<String> pieces, int maxPieces) {
        return random.ints(random.nextInt(maxPieces + 1), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    void strings(Random random) {
        String a = text(random, PIECES, 5);
        String b = text(random, PIECES, 1);
        int i = random.nextInt(a.length() + 1);
        int j = random.nextInt(-1, a.length() + 2);
        calls(
                List.of(a, b, i, j),
                () -> a.charAt(j),
                () -> a.codePointAt(j),
                () -> a.codePointBefore(j),
                () -> a.codePointCount(0, i),
                () -> a.codePoints().toArray(),
                () -> a.offsetByCodePoints(i, j),
                () -> a.compareTo(b),
                () -> a.contains(b),
                () -> a.endsWith(b),
                () -> a.startsWith(b, j),
                () -> a.equalsIgnoreCase(a.toUpperCase(Locale.ROOT)),
                () -> a.regionMatches(true, j, b, 0, b.length()),
                () -> a.regionMatches(j, b, 0, b.length()),
                () -> a.indexOf(b, j),
                () -> a.lastIndexOf(b),
                () -> a.indexOf(0x1f600, j),
                () -> a.indexOf('a', i, j),
                () -> a.repeat(j),
                () -> a.replace(b, "x"),
                () -> a.split(",", j),
                a::strip,
                a::isBlank,
                a::hashCode,
                () -> a.substring(i, j),
                () -> a.getBytes(UTF_8),
                () -> a.getBytes(StandardCharsets.ISO_8859_1),
                () -> Base64.getDecoder().decode(text(random, List.of("Q", "z", "/", "="), 6)),
                () -> a.toUpperCase(Locale.ROOT),
                () -> a.toLowerCase(Locale.ROOT),
                () -> Long.parseLong(a),
                () -> Integer.parseInt(a),
                () -> Double.parseDouble(a),
                () -> new StringBuilder(b).append(a, i, j),
                () -> new StringBuilder(a).indexOf(b),
                () -> new StringBuilder().repeat(0x1f600, i),
                () -> String.join(b, a, a),
                () -> a.matches("[^\\[\\]\\s/:]+"),
                () -> Base64.getDecoder().decode(a),
                () -> Base64.getUrlDecoder().decode(a),
                () -> new StringJoiner(b).add(a).add(a).toString());
    }

    void characters() {
        IntStream.concat(
                        IntStream.concat(IntStream.range(0, 0x180), IntStream.range(0x2000, 0x2065)),
                        (String.join("", PIECES) + "\u1680\u3000\ufeff\ue000\u212aＡ한ǅЖ").codePoints())
                .forEach(c -> calls(
                        c,
                        () -> Character.getType(c),
                        () -> Character.isDefined(c),
                        () -> Character.isDigit(c),
                        () -> Character.isLetter(c),
                        () -> Character.isLetterOrDigit(c),
                        () -> Character.isISOControl(c),
                        () -> Character.isSpaceChar(c),
                        () -> Character.isWhitespace(c),
                        () -> Character.digit(c, 16),
                        () -> Character.toLowerCase(c),
                        () -> Character.toUpperCase(c)));
    }

    void urls(Random random) {
        String url = "wss://h" + text(random, URL_PIECES, 3);
        calls(url, () -> {
            URI uri = URI.create(url);
            if (uri.getHost() == null) {
                throw new IllegalArgumentException("no host");
            }
            return Arrays.asList(
                    uri.getScheme(),
                    uri.getHost(),
                    uri.getRawAuthority(),
                    uri.getRawUserInfo(),
                    uri.getRawPath(),
                    uri.getRawQuery(),
                    uri.getRawFragment());
        });
    }

    void bytes(Random random) {
        byte[] a = text(random, PIECES, random.nextInt(8) == 0 ? 120 : 6).getBytes(UTF_8);
        byte[] b = Arrays.copyOf(a, a.length + 1);
        b[random.nextInt(b.length)] = (byte) random.nextInt();
        int i = random.nextInt(-1, b.length + 1);
        int j = random.nextInt(20) == 0 ? Integer.MAX_VALUE : random.nextInt(-1, b.length + 2);
        calls(
                List.of(b, i, j),
                () -> new String(b, UTF_8),
                () -> UTF_8.newDecoder().decode(ByteBuffer.wrap(b)),
                () -> new String(b, i, j, StandardCharsets.ISO_8859_1),
                () -> Arrays.compareUnsigned(a, b),
                () -> Arrays.mismatch(a, b),
                () -> Arrays.equals(a, 0, a.length, b, 0, a.length),
                () -> Arrays.hashCode(b),
                () -> Base64.getUrlEncoder().encodeToString(b),
                () -> new String(b, StandardCharsets.US_ASCII),
                () -> Arrays.copyOfRange(b, i, j % 1000),
                () -> Arrays.copyOf(b, i),
                () -> ByteBuffer.wrap(b, i, j).getLong(),
                () -> Base64.getEncoder().encodeToString(b),
                () -> Base64.getUrlDecoder()
                        .decode(Base64.getUrlEncoder().withoutPadding().encodeToString(b)),
                () -> Sha256.digest().digest(b),
                () -> ArrayViews.getLongLittleEndian(b, i),
                () -> {
                    Crc32c castagnoli = new Crc32c();
                    castagnoli.update(b, i, j);
                    CRC32 plain = new CRC32();
                    plain.update(b, i, j);
                    return List.of(castagnoli.getValue(), plain.getValue());
                },
                () -> {
                    System.arraycopy(b, i, b, 1, j);
                    return b;
                });
    }
}
