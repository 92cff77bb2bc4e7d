package io.ibid.cli.shell;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.results.OutputFormat;
import io.ibid.testkit.Wait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.SignalHandler;
import org.jline.terminal.impl.DumbTerminal;
import org.jline.terminal.impl.LineDisciplineTerminal;
import org.jline.utils.ScreenTerminal;
import org.jspecify.annotations.Nullable;

/** A simulated user, who types into the shell at an emulated terminal and reads its screen. */
final class Typist implements AutoCloseable {
    private static final int ROWS = 40;

    private final ScreenTerminal screen;
    private final Terminal terminal;
    private final Thread shell;
    private final Keys keys;
    private volatile @Nullable Throwable failure;

    private interface Keys {
        void press(byte[] bytes) throws IOException;
    }

    private Typist(
            Terminal terminal, Keys keys, ScreenTerminal screen, StatementClient client, @Nullable Path history) {
        this.terminal = terminal;
        this.screen = screen;
        this.keys = keys;
        this.shell = Thread.ofPlatform().name("shell").start(() -> {
            try {
                Shell.at(terminal, client, OutputFormat.TABLE, new HistoryFile(history));
            } catch (Throwable broken) {
                failure = broken;
            }
        });
    }

    /** Opens a terminal of the given type and width, and waits for the shell's first prompt. */
    static Typist at(String type, int columns, StatementClient client, @Nullable Path history) throws Exception {
        ScreenTerminal screen = new ScreenTerminal(columns, ROWS);
        OutputStream output = new ScreenStream(screen);
        Terminal terminal;
        Keys keys;
        if (type.equals("dumb")) {
            PipedOutputStream pressed = new PipedOutputStream();
            terminal = new DumbTerminal("test", type, new PipedInputStream(pressed), output, StandardCharsets.UTF_8);
            keys = bytes -> {
                pressed.write(bytes);
                pressed.flush();
            };
        } else {
            LineDisciplineTerminal line =
                    new LineDisciplineTerminal("test", type, output, StandardCharsets.UTF_8, SignalHandler.SIG_IGN);
            terminal = line;
            keys = bytes -> line.processInputBytes(bytes);
        }
        terminal.setSize(Size.of(columns, ROWS));
        return new Typist(terminal, keys, screen, client, history).await("ibid> ", 0);
    }

    /** Presses keys, then waits until the screen shows the awaited string more often than before. */
    Typist type(String text, String awaited) throws Exception {
        int before = count(awaited);
        keys.press(text.getBytes(StandardCharsets.UTF_8));
        return await(awaited, before);
    }

    /** Runs a statement and waits for the next prompt. */
    Typist enter(String text) throws Exception {
        return type(text + "\r", "\nibid> ");
    }

    /** Waits until the screen shows a text. */
    Typist await(String text) throws InterruptedException {
        return await(text, 0);
    }

    private Typist await(String text, int before) throws InterruptedException {
        Wait.explained(() -> "waited for \"" + text + "\" in\n" + shown())
                .untilTrue(() -> count(text) > before || !shell.isAlive());
        if (count(text) <= before) {
            throw new AssertionError("never saw \"" + text + "\" but\n" + shown(), failure);
        }
        return this;
    }

    private int count(String text) {
        String shown = shown();
        int count = 0;
        for (int at = shown.indexOf(text); at >= 0; at = shown.indexOf(text, at + 1)) {
            count++;
        }
        return count;
    }

    /** Returns the screen's text without trailing spaces and empty lines. The space after a prompt is kept. */
    String shown() {
        StringBuilder text = new StringBuilder();
        screen.toString().lines().forEach(line -> text.append('\n').append(line.stripTrailing()));
        String shown = text.toString().stripTrailing().replace('—', '─'); // how this screen shows lines that are drawn
        return shown.endsWith(">") ? shown + " " : shown;
    }

    /** Waits until the shell has ended. */
    void awaitEnd() throws InterruptedException {
        shell.join(Wait.LIMIT_MS);
        if (shell.isAlive() || failure != null) {
            throw new AssertionError("the shell does not end; it shows " + shown(), failure);
        }
    }

    void press(String text) throws IOException {
        keys.press(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends the signal that Ctrl-C causes while the shell is not reading keys. */
    void interrupt() {
        terminal.raise(Terminal.Signal.INT);
    }

    /**
     * Quits the shell. A key clears the current line, because Ctrl-C would overtake the keys that are typed after it.
     */
    @Override
    public void close() throws IOException {
        if (shell.isAlive()) {
            press(terminal.getType().equals("dumb") ? ".quit\r" : "\u0015.quit\r");
            try {
                awaitEnd();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        terminal.close();
    }

    /** Shows bytes on a screen as soon as they make whole characters. */
    private static final class ScreenStream extends OutputStream {
        private final ScreenTerminal screen;
        private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

        ScreenStream(ScreenTerminal screen) {
            this.screen = screen;
        }

        @Override
        public synchronized void write(int written) {
            pending.write(written);
        }

        @Override
        public synchronized void flush() {
            String text = pending.toString(StandardCharsets.UTF_8);
            // A real terminal also adds the carriage return to lines that end without one.
            screen.write(text.replaceAll("(?<!\r)\n", "\r\n"));
            pending.reset();
        }
    }
}
