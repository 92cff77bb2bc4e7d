package io.ibid.core.error;

import java.util.Locale;

/** Suggests the intended name for a mistyped one. */
public final class NearestName {

    /** The shortest name that is matched as a substring. Shorter ones occur in too many others. */
    private static final int CONTAINED_MIN = 4;

    private NearestName() {}

    /** Returns the message for an unknown name, with the candidate that resembles it most. */
    public static String unknown(String what, String name, Iterable<String> candidates) {
        String nearest = of(name, candidates);
        return "unknown " + what + " '" + name + "'" + (nearest.isEmpty() ? "" : ", did you mean '" + nearest + "'?");
    }

    /**
     * Returns the candidate with the smallest edit distance, the first in a tie, or an empty string if there are no
     * candidates.
     */
    public static String of(String name, Iterable<String> candidates) {
        String wanted = shorten(name);
        String best = "";
        int fewest = Integer.MAX_VALUE;
        for (String candidate : candidates) {
            int edits = edits(wanted, shorten(candidate));
            if (edits < fewest) {
                fewest = edits;
                best = candidate;
            }
        }
        return best;
    }

    /**
     * Returns a candidate that resembles the name, or an empty string. It resembles the name if one contains the other,
     * or if at most every second letter differs.
     */
    public static String resembling(String name, Iterable<String> candidates) {
        String wanted = shorten(name);
        for (String candidate : candidates) {
            String other = shorten(candidate);
            if (Math.min(wanted.length(), other.length()) >= CONTAINED_MIN
                    && (other.contains(wanted) || wanted.contains(other))) {
                return candidate;
            }
        }
        String nearest = of(name, candidates);
        return edits(wanted, shorten(nearest)) * 2 <= wanted.length() ? nearest : "";
    }

    /** As {@link #resembling}, for words of a grammar: allows two wrong letters, or one in a short word. */
    public static String typo(String word, Iterable<String> candidates) {
        String nearest = of(word, candidates);
        int allowed = word.length() <= 3 ? 1 : 2;
        return edits(shorten(word), shorten(nearest)) <= allowed ? nearest : "";
    }

    /**
     * Returns whether a name is evidently a slip of the pen for another: they differ in case, in underscores, or by one
     * letter that is wrong, absent, added or swapped. Short and numbered names differ so on purpose.
     */
    public static boolean isSlip(String name, String other) {
        String a = shorten(name).replace("_", "");
        String b = shorten(other).replace("_", "");
        if (a.equals(b)) {
            return true;
        }
        if (Math.max(a.length(), b.length()) < CONTAINED_MIN || Math.abs(a.length() - b.length()) > 1) {
            return false;
        }
        int first = 0;
        while (first < a.length() && first < b.length() && a.charAt(first) == b.charAt(first)) {
            first++;
        }
        if (isDigitAt(a, first) || isDigitAt(b, first)) {
            return false;
        }
        boolean isSwap = a.length() == b.length()
                && first + 1 < a.length()
                && a.charAt(first) == b.charAt(first + 1)
                && a.charAt(first + 1) == b.charAt(first)
                && a.substring(first + 2).equals(b.substring(first + 2));
        return isSwap || edits(a, b) == 1;
    }

    private static boolean isDigitAt(String name, int index) {
        return index < name.length() && Character.isDigit(name.charAt(index));
    }

    private static String shorten(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.length() <= 64 ? lower : lower.substring(0, 64);
    }

    /** Returns the Levenshtein distance. */
    private static int edits(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
