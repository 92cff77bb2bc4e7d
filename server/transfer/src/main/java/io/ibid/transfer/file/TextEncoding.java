package io.ibid.transfer.file;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.tika.detect.BOMDetector;
import org.apache.tika.detect.CompositeEncodingDetector;
import org.apache.tika.detect.EncodingDetector;
import org.apache.tika.detect.OverrideEncodingDetector;
import org.apache.tika.detect.icu4j.Icu4jEncodingDetector;
import org.apache.tika.io.TikaInputStream;
import org.apache.tika.metadata.Metadata;
import org.apache.tika.ml.junkdetect.JunkFilterEncodingDetector;
import org.apache.tika.parser.ParseContext;

/** Configures Tika, which detects the encoding of a user's file. */
public final class TextEncoding {
    private static final Pattern ACCENTED_WORD = Pattern.compile("\\w{0,20}[^\\x00-\\x7F]\\p{L}{0,20}");

    private TextEncoding() {}

    /** Returns the encoding of a file that begins with these bytes. */
    public static Charset of(byte[] sample) throws IOException {
        // The minimum confidences exclude chance matches. ICU reads 30 bytes for UTF-16, and takes ASCII for UTF-8.
        EncodingDetector tika = new CompositeEncodingDetector(List.of(
                new BOMDetector(),
                icu("UTF-(16|32)..", 0.5f, Math.min(sample.length, 32)),
                icu("UTF-8", 0, sample.length),
                icu("Shift_JIS|GB18030|EUC-..", 0.5f, sample.length),
                icu("ISO-8859-[78]|windows-125[1356]", 0.2f, sample.length),
                western()));
        try (TikaInputStream in = TikaInputStream.get(sample)) {
            return tika.detect(in, new Metadata(), new ParseContext())
                    .getFirst()
                    .getDecodeAs();
        }
    }

    private static EncodingDetector icu(String candidates, float confidenceMin, int sampleBytes) {
        Icu4jEncodingDetector.Config config = new Icu4jEncodingDetector.Config();
        config.setMarkLimit(sampleBytes);
        return (in, metadata, context) -> new Icu4jEncodingDetector(config)
                .detect(in, metadata, context).stream()
                        .filter(match -> match.getCharset().name().matches(candidates))
                        .filter(match -> match.getConfidence() >= confidenceMin)
                        .toList();
    }

    /**
     * Tika takes the first candidate if another one reads the same text, and otherwise the most plausible text. Thus
     * Windows-1254 keeps "Men’s" from becoming "Menís", but lets the "é" of Mac Roman through. The model loads on demand.
     */
    private static EncodingDetector western() {
        return (in, metadata, context) -> new CompositeEncodingDetector(List.of(
                        new OverrideEncodingDetector(Charset.forName("windows-1252")),
                        new OverrideEncodingDetector(Charset.forName("windows-1254")),
                        new OverrideEncodingDetector(Charset.forName("x-MacRoman")),
                        new JunkFilterEncodingDetector()))
                .detect(in, metadata, context);
    }

    /** Returns the warning about a file whose encoding is a guess. It shows a word by which the user can check that. */
    public static Optional<String> warning(String file, Charset encoding, String text) {
        if (encoding.name().startsWith("UTF-")) {
            return Optional.empty();
        }
        Matcher word = ACCENTED_WORD.matcher(text);
        return Optional.of(file + " is not UTF-8, and is read as " + encoding
                + (word.find() ? ", which gives " + Warnings.quote(word.group()) : ""));
    }
}
