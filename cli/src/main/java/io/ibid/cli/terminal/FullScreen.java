package io.ibid.cli.terminal;

import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/**
 * A title, a body and a footer on the whole screen of a terminal, redrawn where they change and when the window is
 * resized. Closing restores the previous content of the screen. Thread-safe.
 */
public final class FullScreen implements AutoCloseable {
    private static final int END_OF_TEXT = 3; // Ctrl-C on a terminal that sends no signal for it
    private static final int END_OF_INPUT = 4;
    private static final int ESCAPE = 27;
    private static final int COLUMNS_UNKNOWN = 80;
    private static final int LINES_UNKNOWN = 24;

    /** The title and the footer, and a blank line beside each. */
    private static final int FRAME_LINES = 4;

    /** Lays out the body for the size that the window has now. */
    @FunctionalInterface
    public interface Body {
        List<String> lines(int columns, int linesMax);
    }

    private final Terminal terminal;
    private final String title;
    private final Display display;
    private final Terminal.SignalHandler previousResizeHandler;
    private Body body = (columns, linesMax) -> List.of();
    private String footer = "";
    private boolean isClosed;

    public FullScreen(Terminal terminal, String title) {
        this.terminal = terminal;
        this.title = title;
        terminal.puts(Capability.enter_ca_mode);
        terminal.puts(Capability.cursor_invisible);
        this.display = new Display(terminal, true);
        this.previousResizeHandler = terminal.handle(Terminal.Signal.WINCH, signal -> draw());
    }

    /**
     * Opens the process's terminal. JLine prefers foreign functions, which need no library to be unpacked at each
     * start. If the JVM is too old for them, it uses {@code stty}, or JNI on Windows.
     */
    public static Terminal systemTerminal() throws IOException {
        // Otherwise JLine draws lines in the VT100 character set, which some UTF-8 terminals show as letters.
        System.setProperty(TerminalBuilder.PROP_DISABLE_ALTERNATE_CHARSET, "true");
        return TerminalBuilder.builder()
                .name("ibid")
                .system(true)
                .providers("ffm,exec,jni")
                .graphemeCluster(false) // JLine would query the terminal, and wait for its reply
                .dumb(true)
                .encoding(StandardCharsets.UTF_8)
                .nativeSignals(true)
                .signalHandler(Terminal.SignalHandler.SIG_IGN)
                .build();
    }

    public static boolean isSupportedBy(Terminal terminal) {
        return terminal.getStringCapability(Capability.enter_ca_mode) != null
                && terminal.getStringCapability(Capability.cursor_address) != null;
    }

    /** Waits for one key in raw mode, and returns whether it is a key that stops the view. */
    public static boolean readsStopKey(Terminal terminal, long timeoutMs) {
        try {
            return switch (terminal.reader().read(timeoutMs)) {
                case 'q', 'Q', END_OF_TEXT, END_OF_INPUT, ESCAPE, -1 -> true;
                default -> false;
            };
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /** Returns the time of day, for a footer. */
    public static String time() {
        return LocalTime.now(ZoneId.systemDefault())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    public synchronized void show(Body newBody, String newFooter) {
        body = newBody;
        footer = newFooter;
        draw();
    }

    /** Keeps the last body, and shows the first line of the error below it. */
    public synchronized void showError(String sentence) {
        show(body, "error: " + Printable.line(sentence.lines().findFirst().orElse("")));
    }

    private synchronized void draw() {
        if (isClosed) {
            return;
        }
        Size size = terminal.getSize();
        int columns = size.getColumns() > 0 ? size.getColumns() : COLUMNS_UNKNOWN;
        int height = size.getRows() > 0 ? size.getRows() : LINES_UNKNOWN;
        List<AttributedString> lines = new ArrayList<>();
        lines.add(new AttributedString(title, AttributedStyle.BOLD));
        lines.add(AttributedString.EMPTY);
        body.lines(columns, height - FRAME_LINES).stream()
                .limit(Math.max(0, height - FRAME_LINES + 1))
                .forEach(line -> lines.add(new AttributedString(line)));
        while (lines.size() < height - 1) {
            lines.add(AttributedString.EMPTY);
        }
        lines.add(new AttributedString(footer, AttributedStyle.DEFAULT.faint()));
        display.resize(Size.of(columns, height));
        lines.replaceAll(line -> line.columnSubSequence(0, columns));
        display.update(lines, 0);
        terminal.flush();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        terminal.handle(Terminal.Signal.WINCH, previousResizeHandler);
        terminal.puts(Capability.cursor_normal);
        terminal.puts(Capability.exit_ca_mode);
        terminal.flush();
    }
}
