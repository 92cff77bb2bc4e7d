package io.ibid.core.search;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Prints the source of {@code WordTableData} from a folder with Unicode's data, such as Debian's {@code unicode-data}.
 * It runs as a single source file; {@code docs/internals/search.md} has the command.
 */
public final class WordTableGenerator {
    /** The kinds of {@code WordTable}, in the order of their numbers. */
    private enum Kind {
        SEPARATOR,
        LETTER,
        UNSPACED,
        MARK,
        IGNORED,
        FOLDED
    }

    private static final int CODE_POINTS = Character.MAX_CODE_POINT + 1;
    private static final int LINE_CHARS = 100;

    private static final Set<String> UNSPACED_SCRIPTS = Set.of(
            "Han",
            "Hiragana",
            "Katakana",
            "Bopomofo",
            "Yi",
            "Thai",
            "Lao",
            "Khmer",
            "Myanmar",
            "Tai_Le",
            "New_Tai_Lue",
            "Tai_Tham",
            "Tai_Viet",
            "Javanese",
            "Balinese",
            "Tangut",
            "Nushu");
    /** Letters of Japanese that belong to no single script. */
    private static final String UNSPACED_LETTERS = "ー〆〱〲〳〴〵〼";
    /** The scripts whose marks are accents or optional vowel points. */
    private static final Set<String> ACCENT_SCRIPTS =
            Set.of("Inherited", "Cyrillic", "Greek", "Coptic", "Hebrew", "Arabic", "Syriac");

    /** Letters that Unicode does not decompose, each followed by what people type for it. */
    private static final List<String> SPELLINGS = List.of(
            "æae",
            "œoe",
            "ðd",
            "þth",
            "ıi",
            "ŋn",
            "ٱا",
            "یي",
            "ىي",
            "کك",
            "ةه",
            "ۃه",
            "ہه",
            "ەه",
            "\u0901\u0902",
            "ৎত্",
            "ൺണ്",
            "ൻന്",
            "ർര്",
            "ൽല്",
            "ൾള്",
            "ൿക്");

    private static final Pattern MODIFIED_LATIN = Pattern.compile("LATIN SMALL LETTER ([A-Z]) WITH .*");
    private static final int FRACTION_SLASH = 0x2044;
    private static final int TATWEEL = 0x640;
    private static final int ZERO_WIDTH_SPACE = 0x200b;

    private final Path folder;
    private final String[] categories = new String[CODE_POINTS];
    private final String[] scripts = new String[CODE_POINTS];
    private final BitSet invisible = new BitSet();
    /** One step of folding. */
    private final Map<Integer, int[]> steps = new HashMap<>();

    private WordTableGenerator(Path folder) throws IOException {
        this.folder = folder;
        Arrays.fill(scripts, "Unknown");
        for (String[] row : rows("extracted/DerivedGeneralCategory.txt")) {
            range(row[0]).forEach(point -> categories[point] = row[1]);
        }
        for (String[] row : rows("Scripts.txt")) {
            range(row[0]).forEach(point -> scripts[point] = row[1]);
        }
        for (String[] row : rows("DerivedCoreProperties.txt")) {
            if (row[1].equals("Default_Ignorable_Code_Point")) {
                range(row[0]).forEach(invisible::set);
            }
        }
        for (String[] row : rows("CaseFolding.txt")) {
            if (row[1].equals("C") || row[1].equals("F")) {
                steps.put(hex(row[0]), codePoints(row[2]));
            }
        }
        rows("UnicodeData.txt").forEach(this::readCharacter);
        SPELLINGS.forEach(
                pair -> steps.put(pair.codePointAt(0), pair.codePoints().skip(1).toArray()));
        for (int katakana = 'ァ'; katakana <= 'ヶ'; katakana++) {
            steps.put(katakana, new int[] {katakana - 'ァ' + 'ぁ'});
        }
    }

    public static void main(String[] arguments) throws IOException {
        System.out.print(new WordTableGenerator(Path.of(arguments[0])).source());
    }

    private void readCharacter(String[] row) {
        int point = hex(row[0]);
        String decomposition = row[5];
        Matcher latin = MODIFIED_LATIN.matcher(row[1]);
        if (latin.matches()) {
            steps.put(point, new int[] {Character.toLowerCase(latin.group(1).charAt(0))});
        } else if (row[2].equals("Mn") && row[1].endsWith("SIGN NUKTA")) {
            steps.put(point, new int[0]);
        } else if (decomposition.startsWith("<fraction>")) {
            // A slash in front keeps 1½ from becoming 11/2.
            steps.put(point, codePoints(decomposition.replace("<fraction>", Integer.toHexString(FRACTION_SLASH))));
        } else if (row[2].equals("Nd") && point > '9') {
            steps.put(point, new int[] {row[6].charAt(0)});
        } else if (!decomposition.isEmpty() && isDecomposed(point, decomposition)) {
            steps.put(point, codePoints(decomposition.replaceFirst("<.*> ", "")));
        } else if (isSymbol(point)) {
            steps.remove(point);
        }
    }

    /** Symbols such as ™ must not join the word before them. Units, circled letters and radicals are text, though. */
    private boolean isDecomposed(int point, String decomposition) {
        boolean rareArabicLigature = point >= 0xfc00 && point <= 0xfdff;
        boolean text = decomposition.startsWith("<square>")
                || decomposition.startsWith("<circle>")
                || scripts[point].equals("Han");
        return isSymbol(point) ? text && point <= 0xffff : !rareArabicLigature;
    }

    private boolean isSymbol(int point) {
        return "LMN".indexOf(categories[point].charAt(0)) < 0;
    }

    /** Returns the kind of a code point, without regard to folding. */
    private Kind plainKind(int point) {
        boolean mark = categories[point].startsWith("M");
        boolean kanaVoicing = point == 0x3099 || point == 0x309a;
        boolean apostrophe = point >= 0x2b9 && point <= 0x2bf;
        if ((invisible.get(point) && point != ZERO_WIDTH_SPACE)
                || point == TATWEEL
                || (mark && !kanaVoicing && ACCENT_SCRIPTS.contains(scripts[point]))) {
            return Kind.IGNORED;
        }
        if (isSymbol(point) || apostrophe) {
            return Kind.SEPARATOR;
        }
        if (mark) {
            return Kind.MARK;
        }
        return UNSPACED_SCRIPTS.contains(scripts[point]) || UNSPACED_LETTERS.indexOf(point) >= 0
                ? Kind.UNSPACED
                : Kind.LETTER;
    }

    private IntStream fold(int point) {
        if (plainKind(point) == Kind.IGNORED) {
            return IntStream.empty();
        }
        int[] step = steps.get(point);
        return step == null ? IntStream.of(point) : Arrays.stream(step).flatMap(this::fold);
    }

    private List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        for (int point = 0; point < CODE_POINTS; point++) {
            int[] folded = fold(point).toArray();
            long separators = Arrays.stream(folded)
                    .filter(part -> plainKind(part) == Kind.SEPARATOR)
                    .count();
            Range next;
            if (folded.length == 0) {
                next = new Range(point, Kind.IGNORED);
            } else if (separators == folded.length) {
                next = new Range(point, Kind.SEPARATOR);
            } else if ((separators > 0 && folded[0] != FRACTION_SLASH) || (folded.length == 1 && folded[0] == point)) {
                next = new Range(point, plainKind(point));
            } else {
                next = new Range(point, Kind.FOLDED, folded);
            }
            append(ranges, next);
        }
        return ranges;
    }

    /** Adds one code point. Unassigned code points between two ranges of one kind take that kind, to save space. */
    private void append(List<Range> ranges, Range next) {
        int count = ranges.size();
        if (count > 0 && ranges.get(count - 1).isContinuedBy(next)) {
            return;
        }
        if (count > 1
                && next.kind != Kind.FOLDED
                && ranges.get(count - 2).kind == next.kind
                && IntStream.range(ranges.get(count - 1).start, next.start)
                        .allMatch(point -> categories[point].equals("Cn"))) {
            ranges.remove(count - 1);
        } else {
            ranges.add(next);
        }
    }

    private static final class Range {
        final int start;
        final Kind kind;
        final int[] replacement;

        Range(int start, Kind kind, int... replacement) {
            this.start = start;
            this.kind = kind;
            this.replacement = replacement;
        }

        boolean isContinuedBy(Range next) {
            if (kind != Kind.FOLDED) {
                return kind == next.kind;
            }
            return replacement.length == 1
                    && next.replacement.length == 1
                    && next.replacement[0] - replacement[0] == next.start - start;
        }
    }

    private String source() throws IOException {
        List<Range> ranges = ranges();
        StringBuilder encoded = new StringBuilder();
        int[] previous = new int[Byte.MAX_VALUE];
        int replacements = 0;
        for (int i = 0; i < ranges.size(); i++) {
            Range range = ranges.get(i);
            writeNumber(encoded, (i + 1 < ranges.size() ? ranges.get(i + 1).start : CODE_POINTS) - range.start);
            writeNumber(
                    encoded, List.of(Kind.values()).indexOf(range.kind) + Math.max(0, range.replacement.length - 1));
            for (int part = 0; part < range.replacement.length; part++, replacements++) {
                int difference = range.replacement[part] - previous[part];
                writeNumber(encoded, (difference << 1) ^ (difference >> 31));
                previous[part] = range.replacement[part];
            }
        }
        List<String> lines = new ArrayList<>();
        for (int at = 0; at < encoded.length(); at += LINE_CHARS) {
            lines.add('"' + encoded.substring(at, Math.min(encoded.length(), at + LINE_CHARS)) + '"');
        }
        String version =
                Files.readAllLines(folder.resolve("Scripts.txt")).get(0).replaceAll(".*-|\\.txt", "");
        return """
                package io.ibid.core.search;

                /**
                 * The ranges that {@link WordTable} decodes. {@code WordTableGenerator} writes this file; do not edit it.
                 *
                 * <p>It is modified data of the Unicode Character Database %s, copyright Unicode, Inc. The licence is in
                 * {@code META-INF/ibid-core/Unicode.txt}.
                 */
                final class WordTableData {
                    static final int RANGES = %d;
                    static final int REPLACEMENTS = %d;
                    private static final String ENCODED =
                            %s;

                    private WordTableData() {}

                    /** A class that named the constant would get its own copy of it. */
                    static char digitAt(int index) {
                        return ENCODED.charAt(index);
                    }
                }
                """.formatted(version, ranges.size(), replacements, String.join("\n" + " ".repeat(20) + "+ ", lines));
    }

    private static void writeNumber(StringBuilder out, int number) {
        int at = out.length();
        out.append((char) ('#' + number % 57));
        for (int rest = number / 57; rest > 0; rest /= 34) {
            out.insert(at, (char) (']' + rest % 34));
        }
    }

    private List<String[]> rows(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file)).stream()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .map(line -> line.split(" *; *", -1))
                .toList();
    }

    private static IntStream range(String text) {
        String[] ends = text.split("\\.\\.", -1);
        return IntStream.rangeClosed(hex(ends[0]), hex(ends[ends.length - 1]));
    }

    private static int[] codePoints(String text) {
        return Arrays.stream(text.split(" ", -1))
                .mapToInt(WordTableGenerator::hex)
                .toArray();
    }

    private static int hex(String digits) {
        return Integer.parseInt(digits, 16);
    }
}
