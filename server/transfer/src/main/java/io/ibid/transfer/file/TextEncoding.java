package io.ibid.transfer.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.util.BufferRecycler;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.tika.detect.CompositeEncodingDetector;
import org.apache.tika.detect.EncodingDetector;
import org.apache.tika.detect.EncodingResult;
import org.apache.tika.detect.OverrideEncodingDetector;
import org.apache.tika.io.TikaInputStream;
import org.apache.tika.metadata.Metadata;
import org.apache.tika.ml.chardetect.MojibusterEncodingDetector;
import org.apache.tika.ml.junkdetect.JunkFilterEncodingDetector;
import org.apache.tika.parser.ParseContext;

/** Asks libraries for the encoding of a file: Jackson for the form of Unicode, and Tika if the bytes are not Unicode. */
public final class TextEncoding {
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    /** Tika's other guesses are often wrong for a table with few accents, so the user must name those encodings. */
    private static final List<String> GUESSED = List.of(WINDOWS.name(), "x-MacRoman");

    /** Tika takes these marks for letters of Mac Roman, and would turn "Men’s" into "Menís". */
    private static final Pattern ENGLISH = Pattern.compile("[\\p{ASCII}’“”–—…]*");

    private static final Pattern ACCENTED_WORD = Pattern.compile("\\w{0,20}[^\\x00-\\x7F]\\p{L}{0,20}");

    private TextEncoding() {}

    /**
     * Returns the encoding of a file that begins with these bytes. It is UTF-8 if no other one is evident.
     *
     * @param isWhole false if the sample may end inside a character
     */
    public static Charset of(byte[] sample, boolean isWhole) throws IOException {
        Charset unicode = ofUnicode(sample);
        if (!unicode.equals(UTF_8) || mayBeUtf8(sample, isWhole)) {
            return unicode;
        }
        if (ENGLISH.matcher(new String(sample, WINDOWS)).matches()) {
            return WINDOWS;
        }
        EncodingDetector detector = new CompositeEncodingDetector(List.of(
                new OverrideEncodingDetector(WINDOWS),
                new MojibusterEncodingDetector(),
                new JunkFilterEncodingDetector()));
        try (TikaInputStream in = TikaInputStream.get(sample)) {
            return detector.detect(in, new Metadata(), new ParseContext()).stream()
                    .findFirst()
                    .map(EncodingResult::getCharset)
                    .filter(guess -> GUESSED.contains(guess.name()))
                    .orElse(UTF_8);
        }
    }

    /** Returns the form of Unicode that the first four bytes indicate. */
    static Charset ofUnicode(byte[] start) throws IOException {
        try (IOContext context = new IOContext(
                StreamReadConstraints.defaults(),
                StreamWriteConstraints.defaults(),
                ErrorReportConfiguration.defaults(),
                new BufferRecycler(),
                ContentReference.unknown(),
                /* managedResource= */ false)) {
            return Charset.forName(new ByteSourceJsonBootstrapper(context, start, 0, start.length)
                    .detectEncoding()
                    .getJavaName());
        }
    }

    /** Tika takes some UTF-8 for another encoding, and so must not see a sample with any valid character beyond ASCII. */
    private static boolean mayBeUtf8(byte[] sample, boolean isWhole) {
        String text = new String(sample, UTF_8);
        long invalid = text.chars().filter(unit -> unit == '\uFFFD').count();
        long valid = text.chars().filter(unit -> unit >= 0x80).count() - invalid;
        boolean isCut = !isWhole && text.endsWith("\uFFFD");
        return valid > 0 || invalid <= (isCut ? 1 : 0) || Arrays.equals(text.getBytes(UTF_8), sample);
    }

    /** Returns the warning about a file whose encoding is a guess. It shows a word by which the user can check that. */
    public static Optional<String> warning(String file, Charset encoding, String text) {
        if (!GUESSED.contains(encoding.name())) {
            return Optional.empty();
        }
        Matcher word = ACCENTED_WORD.matcher(text);
        return Optional.of(file + " is not UTF-8, and is read as " + encoding
                + (word.find() ? ", which gives " + Warnings.quote(word.group()) : ""));
    }
}
