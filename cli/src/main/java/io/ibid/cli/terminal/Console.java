package io.ibid.cli.terminal;

import io.ibid.transfer.file.UnixFileType;
import io.ibid.transfer.message.Printable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/**
 * What the launcher knows of the terminal. A JVM cannot tell cheaply which of its streams are terminals, a shell can;
 * it passes system properties. Output is UTF-8 whatever the locale, because documents are.
 */
public final class Console {
    private Console() {}

    /** What cannot be written to it ends the command with an {@link OutputFailure}. */
    public static PrintWriter stdout() {
        return writer(new StandardOutput());
    }

    public static PrintWriter stderr() {
        return writer(new FileOutputStream(FileDescriptor.err));
    }

    /** The width of the terminal that stdout is, or {@link Integer#MAX_VALUE} when it is none. */
    public static int columns() {
        return Integer.getInteger("ibid.columns", Integer.MAX_VALUE);
    }

    /** Whether stderr is a terminal, so that a line of progress may rewrite itself there. */
    public static boolean showsProgress() {
        return Boolean.getBoolean("ibid.progress") || detectsTerminal();
    }

    /** Whether the user sits at a terminal that both stdin and stdout are. */
    public static boolean isInteractive() {
        return Boolean.getBoolean("ibid.interactive") || detectsTerminal();
    }

    /**
     * The launcher for Windows cannot test its streams. It selects the JDK's basic console, which exists only at a
     * terminal.
     */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean detectsTerminal() {
        return Boolean.getBoolean("ibid.detectTerminal") && System.console() != null;
    }

    /** Whether stdout is a terminal, and not a file or a pipe. */
    public static boolean printsToTerminal() {
        return columns() != Integer.MAX_VALUE || UnixFileType.DEVICE.isTypeOf(StandardOutput.PATH) || detectsTerminal();
    }

    public static boolean isColourful() {
        return columns() != Integer.MAX_VALUE && System.getenv("NO_COLOR") == null;
    }

    /** Prints {@code error: sentence}. Further lines of the sentence, such as a caret below a statement, follow. */
    public static void error(PrintWriter err, String sentence) {
        err.println("error: " + aligned(sentence));
        err.flush();
    }

    /** Prints {@code warning: sentence}. */
    public static void warning(PrintWriter err, String sentence) {
        err.println("warning: " + Printable.lines(sentence));
        err.flush();
    }

    /**
     * A message as a terminal may show it. If its last line is a caret below a place in the line before, the caret
     * moves with that place: messages count characters, and wide or escaped ones take several cells.
     */
    public static String aligned(String sentence) {
        int caret = sentence.lastIndexOf('\n') + 1;
        int source = sentence.lastIndexOf('\n', caret - 2) + 1;
        int blanks = sentence.length() - 1 - caret;
        if (source == 0
                || blanks < 0
                || !sentence.substring(caret).equals(" ".repeat(blanks) + "^")
                || sentence.codePointCount(source, caret - 1) < blanks) {
            return Printable.lines(sentence);
        }
        String before = sentence.substring(source, sentence.offsetByCodePoints(source, blanks));
        return Printable.lines(sentence.substring(0, caret)) + " ".repeat(CellWidth.of(Printable.lines(before))) + "^";
    }

    private static PrintWriter writer(OutputStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }
}
