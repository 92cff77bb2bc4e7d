package io.ibid.core.storage.file;

/**
 * Parses the names of numbered files. It uses no regular expression, because a process's first one would delay the
 * opening, most of all in Wasm.
 */
public final class FileNames {
    private FileNames() {}

    /** Whether the name is the prefix, one or more ASCII digits, and the suffix. */
    public static boolean isNumbered(String name, String prefix, String suffix) {
        int end = name.length() - suffix.length();
        return end > prefix.length()
                && name.startsWith(prefix)
                && name.endsWith(suffix)
                && isDigits(name.substring(prefix.length(), end));
    }

    /** Whether the string is a positive number of at most 18 digits, without a leading zero. */
    public static boolean isPositiveNumber(String digits) {
        return !digits.isEmpty() && digits.length() <= 18 && digits.charAt(0) != '0' && isDigits(digits);
    }

    private static boolean isDigits(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }
}
