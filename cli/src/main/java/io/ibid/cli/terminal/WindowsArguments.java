package io.ibid.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Passes arguments in an environment variable, with the quoting of Microsoft's C runtime. {@code java.exe} reads its
 * command line in the system's code page, and silently replaces all other characters, also those of an INSERT. It reads
 * the environment in Unicode.
 */
public final class WindowsArguments {
    /** Set by {@code ibid.bat} and by {@link ChildJvm}. */
    static final String VARIABLE = "_IBID_ARGUMENTS";

    private WindowsArguments() {}

    /** Returns the arguments in the variable, unless the command line has some. */
    public static String[] orElse(String[] given) {
        String line = System.getenv(VARIABLE);
        return line == null || given.length > 0 ? given : split(line).toArray(String[]::new);
    }

    static String join(List<String> arguments) {
        return arguments.stream()
                .map(word -> '"' + word.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(" "));
    }

    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        for (int at = 0; at < line.length(); at++) {
            if (!isBlank(line.charAt(at))) {
                StringBuilder word = new StringBuilder();
                at = readWord(line, at, word);
                words.add(word.toString());
            }
        }
        return words;
    }

    /** Returns the end of the word. Backslashes escape only before a quote, and within quotes two quotes are one. */
    private static int readWord(String line, int start, StringBuilder word) {
        boolean isQuoted = false;
        int backslashes = 0;
        int at = start;
        while (at < line.length() && (isQuoted || !isBlank(line.charAt(at)))) {
            char next = line.charAt(at++);
            if (next == '"') {
                word.setLength(word.length() - (backslashes + 1) / 2);
            }
            if (next != '"' || backslashes % 2 == 1) {
                word.append(next);
            } else if (isQuoted && line.startsWith("\"", at)) {
                word.append(line.charAt(at++));
            } else {
                isQuoted = !isQuoted;
            }
            backslashes = next == '\\' ? backslashes + 1 : 0;
        }
        return at;
    }

    private static boolean isBlank(char character) {
        return character == ' ' || character == '\t';
    }
}
