package io.ibid.core.search;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The arithmetic of Korean syllables (Unicode, section 3.12). A syllable has a leading consonant, a vowel and perhaps a
 * trailing consonant, and code points are sorted by these jamo. So the syllables that begin alike form a range.
 */
final class Hangul {
    private static final String LEADING = "ㄱㄲㄴㄷㄸㄹㅁㅂㅃㅅㅆㅇㅈㅉㅊㅋㅌㅍㅎ";
    private static final String VOWELS = "ㅏㅐㅑㅒㅓㅔㅕㅖㅗㅘㅙㅚㅛㅜㅝㅞㅟㅠㅡㅢㅣ";
    private static final String TRAILING = "-ㄱㄲㄳㄴㄵㄶㄷㄹㄺㄻㄼㄽㄾㄿㅀㅁㅂㅄㅅㅆㅇㅈㅊㅋㅌㅍㅎ";

    /** For each vowel, the first of its keys. */
    private static final String VOWEL_FIRST_KEYS = "ㅏㅐㅑㅒㅓㅔㅕㅖㅗㅗㅗㅗㅛㅜㅜㅜㅜㅠㅡㅡㅣ";

    /** For each trailing consonant, its last key, and what remains without that. */
    private static final String LAST_KEYS = "-ㄱㄲㅅㄴㅈㅎㄷㄹㄱㅁㅂㅅㅌㅍㅎㅁㅂㅅㅅㅆㅇㅈㅊㅋㅌㅍㅎ";

    private static final String REMAINDERS = "---ㄱ-ㄴㄴ--ㄹㄹㄹㄹㄹㄹㄹ--ㅂ---------";

    private static final int FIRST_LEADING_JAMO = 0x1100;
    private static final int FIRST_VOWEL_JAMO = 0x1161;

    /** The code point before the first trailing jamo, which stands for a syllable without one. */
    private static final int NO_TRAILING_JAMO = 0x11a7;

    private static final int FIRST_SYLLABLE = 0xac00;
    private static final int LAST_SYLLABLE = 0xd7a3;

    private Hangul() {}

    /** Returns the syllable that two code points form, or 0. */
    static int compose(int first, int second) {
        int vowel = second - FIRST_VOWEL_JAMO;
        if (isLeading(first) && vowel >= 0 && vowel < VOWELS.length()) {
            return syllable(first - FIRST_LEADING_JAMO, vowel);
        }
        int trailing = second - NO_TRAILING_JAMO;
        return isSyllable(first) && trailing > 0 && trailing < TRAILING.length() && trailingOf(first) == 0
                ? first + trailing
                : 0;
    }

    /** Returns the other prefixes into which further keys can turn a prefix: 달 becomes 닭 or 다리. */
    static List<Spelling> continuations(Spelling prefix) {
        String text = new String(prefix.low(), StandardCharsets.UTF_8);
        String stem = text.substring(0, text.length() - 1);
        char last = text.charAt(stem.length());
        if (isLeading(last)) {
            return List.of(beginningWith(prefix, stem, last - FIRST_LEADING_JAMO));
        }
        if (!isSyllable(last)) {
            return List.of();
        }
        int trailing = trailingOf(last);
        if (trailing == 0) {
            int vowel = (last - FIRST_SYLLABLE) / TRAILING.length() % VOWELS.length();
            int vowels = 1 + Math.max(0, VOWEL_FIRST_KEYS.lastIndexOf(VOWELS.charAt(vowel)) - vowel);
            return List.of(range(prefix, stem, last + 1, last + vowels * TRAILING.length() - 1));
        }
        int open = last - trailing;
        char shortened = (char) (open + TRAILING.indexOf(REMAINDERS.charAt(trailing)));
        List<Spelling> ranges = new ArrayList<>();
        ranges.add(beginningWith(prefix, stem + shortened, LEADING.indexOf(LAST_KEYS.charAt(trailing))));
        char consonant = TRAILING.charAt(trailing);
        int cluster = REMAINDERS.indexOf(consonant);
        if (cluster >= 0) {
            ranges.add(range(prefix, stem, open + cluster, open + REMAINDERS.lastIndexOf(consonant)));
        }
        return ranges;
    }

    private static Spelling beginningWith(Spelling prefix, String stem, int leading) {
        return range(prefix, stem, syllable(leading, 0), syllable(leading + 1, 0) - 1);
    }

    private static Spelling range(Spelling prefix, String stem, int first, int last) {
        return new Spelling(prefix.from(), prefix.to(), word(stem, first), word(stem, last), true, false);
    }

    /** Appends a syllable, unless the tokenizer would cut it off. */
    private static byte[] word(String stem, int syllable) {
        byte[] word = (stem + (char) syllable).getBytes(StandardCharsets.UTF_8);
        return word.length <= Tokenizer.WORD_BYTES_MAX ? word : stem.getBytes(StandardCharsets.UTF_8);
    }

    private static int syllable(int leading, int vowel) {
        return FIRST_SYLLABLE + (leading * VOWELS.length() + vowel) * TRAILING.length();
    }

    private static int trailingOf(int syllable) {
        return (syllable - FIRST_SYLLABLE) % TRAILING.length();
    }

    private static boolean isLeading(int codePoint) {
        return codePoint >= FIRST_LEADING_JAMO && codePoint < FIRST_LEADING_JAMO + LEADING.length();
    }

    private static boolean isSyllable(int codePoint) {
        return codePoint >= FIRST_SYLLABLE && codePoint <= LAST_SYLLABLE;
    }
}
