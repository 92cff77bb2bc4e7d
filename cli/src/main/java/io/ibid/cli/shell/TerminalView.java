package io.ibid.cli.shell;

import io.ibid.cli.results.OutputFormat;
import io.ibid.cli.terminal.FullScreen;
import java.util.List;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

/**
 * A live result on the whole screen of a terminal, redrawn where it has changed. At the end the previous content of the
 * screen returns, with the last state below it. A terminal that cannot do this gets one state below the other.
 */
final class TerminalView implements Screen.LiveView {
    private static final long KEY_WAIT_MS = 50;

    private final Terminal terminal;
    private final Screen screen;
    private final StreamScreen.Log log;
    private final Attributes attributes;
    private final @Nullable FullScreen display;
    private @Nullable LiveTable state;
    private volatile boolean ended;

    TerminalView(Terminal terminal, Screen screen, String title, OutputFormat format) {
        this.terminal = terminal;
        this.screen = screen;
        this.log = new StreamScreen.Log(screen, format);
        this.attributes = terminal.enterRawMode();
        if (format == OutputFormat.TABLE && FullScreen.isSupportedBy(terminal)) {
            display = new FullScreen(terminal, title.strip().replaceAll("\\s+", " "));
            display.show((columns, linesMax) -> List.of(), "waiting for the first result, q to stop");
        } else {
            display = null;
            screen.out().println("press q or Ctrl-C to stop");
            screen.out().flush();
        }
    }

    @Override
    public synchronized void show(LiveTable newest) {
        state = newest;
        if (display == null) {
            log.show(newest);
        } else {
            display.show(newest::lines, newest.summary() + " at " + FullScreen.time() + ", q to stop");
        }
    }

    @Override
    public synchronized void fail(String sentence) {
        if (display == null) {
            log.fail(sentence);
        } else {
            display.showError(sentence);
        }
    }

    @Override
    public void await() {
        while (!ended) {
            if (FullScreen.readsStopKey(terminal, KEY_WAIT_MS)) {
                end();
            }
        }
    }

    @Override
    public void end() {
        ended = true;
    }

    @Override
    public synchronized void close() {
        ended = true;
        if (display != null) {
            display.close();
        }
        terminal.setAttributes(attributes);
        LiveTable last = state;
        if (display != null && last != null) {
            log.show(last);
        }
        screen.out().flush();
    }
}
