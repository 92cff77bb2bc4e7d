package io.ibid.cli.terminal;

import io.ibid.transfer.file.UnixFileType;
import io.ibid.transfer.message.Printable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The process's standard streams, and what the launcher knows about the terminal. A JVM cannot cheaply tell which of
 * its streams are terminals, so the launcher's shell script passes that in system properties. Output is UTF-8 whatever
 * the locale, because documents are. Only a console of Windows gets its own code page, since it shows no other.
 */
public final class Console {
    private Console() {}

    /** Returns stdout. A failed write ends the command with an {@link OutputFailure}. */
    public static PrintWriter stdout() {
        return writer(new StandardOutput(), "stdout");
    }

    public static PrintWriter stderr() {
        return writer(new FileOutputStream(FileDescriptor.err), "stderr");
    }

    /** Returns the width of the terminal at stdout, or {@link Integer#MAX_VALUE} if stdout is not a terminal. */
    public static int columns() {
        return Integer.getInteger("ibid.columns", Integer.MAX_VALUE);
    }

    /** Returns whether stderr is a terminal, so that a line of progress can be rewritten in place. */
    public static boolean showsProgress() {
        return Boolean.getBoolean("ibid.progress") || detectsTerminal();
    }

    /** Returns whether both stdin and stdout are a terminal. */
    public static boolean isInteractive() {
        return Boolean.getBoolean("ibid.interactive") || detectsTerminal();
    }

    /**
     * Detects a terminal on Windows, whose launcher cannot test its streams. That launcher selects the JDK's basic
     * console, which exists only at a terminal.
     */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean detectsTerminal() {
        return Boolean.getBoolean("ibid.detectTerminal") && System.console() != null;
    }

    /** Returns whether stdout is a terminal, and not a file or a pipe. */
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
     * Escapes a message for a terminal. If its last line is a caret that points into the previous line, the caret is
     * realigned, because messages count characters, whereas wide or escaped characters take several cells.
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

    private static PrintWriter writer(OutputStream stream, String name) {
        // The JDK gives stderr the encoding of stdout if both go to the console.
        String encoding = System.getProperty(name + ".encoding", "UTF-8");
        boolean isWindowsConsole = detectsTerminal() && encoding.equals(System.getProperty("stdout.encoding"));
        Charset charset = isWindowsConsole ? Charset.forName(encoding, StandardCharsets.UTF_8) : StandardCharsets.UTF_8;
        return new PrintWriter(new OutputStreamWriter(stream, charset), true);
    }

    /**
     * Standard output, which fails with an {@link OutputFailure}, because a {@link java.io.PrintWriter} swallows an
     * {@link IOException}.
     */
    private static final class StandardOutput extends OutputStream {
        static final Path PATH = Path.of("/dev/stdout");

        private final FileOutputStream out = new FileOutputStream(FileDescriptor.out);

        @Override
        public void write(int character) {
            write(new byte[] {(byte) character}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                out.write(bytes, offset, length);
            } catch (IOException unwritable) {
                // A pipe fails only when its reader has closed it.
                throw new OutputFailure(String.valueOf(unwritable.getMessage()), UnixFileType.PIPE.isTypeOf(PATH));
            }
        }
    }
}
