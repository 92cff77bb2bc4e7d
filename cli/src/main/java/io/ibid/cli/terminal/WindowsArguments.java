package io.ibid.cli.terminal;

import io.ibid.transfer.message.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Passes arguments in an environment variable, with the quoting of Microsoft's C runtime. {@code java.exe} reads its
 * command line in the system's code page, and silently replaces all other characters, also those of an INSERT. It reads
 * the environment in Unicode.
 *
 * <p>Unlike the C runtime, this class rejects unbalanced quotes. {@code cmd.exe} truncates the arguments of a batch file
 * at a line break, also within quotes, and the first line of a DELETE may be a valid statement.
 */
public final class WindowsArguments {
    /** Set by {@code ibid.bat} and by {@link ChildJvm}. */
    static final String VARIABLE = "_IBID_ARGUMENTS";

    private WindowsArguments() {}

    /**
     * Returns the arguments in the variable, unless the command line has some.
     *
     * @throws CommandFailure if the variable seems to be truncated
     */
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
        int lengthAtLastQuote = 0;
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
                lengthAtLastQuote = word.length();
            }
            backslashes = next == '\\' ? backslashes + 1 : 0;
        }
        // PowerShell does not escape the quote in SET size = '5"', which then seems to close a truncated statement.
        boolean isClosedWithinString = line.charAt(start) == '"'
                && word.indexOf("'", lengthAtLastQuote) >= 0
                && line.substring(at).isBlank();
        if (isQuoted || isClosedWithinString) {
            throw truncated();
        }
        return at;
    }

    /** The message quotes no argument, which may be a secret. */
    private static CommandFailure truncated() {
        return CommandFailure.usage("the last argument lacks its closing quote, so nothing was run. cmd.exe truncates"
                + " a command at a line break: write the statement on one line, or pipe it into `ibid shell`."
                + " Within quotes, write a quote as \"\" and a final backslash as \\\\");
    }

    private static boolean isBlank(char character) {
        return character == ' ' || character == '\t';
    }
}
