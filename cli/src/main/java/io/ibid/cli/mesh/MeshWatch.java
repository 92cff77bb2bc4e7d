package io.ibid.cli.mesh;

import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.FullScreen;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;

/**
 * {@code status --watch}: polls the mesh and its findings every second. It keeps polling while the peer does not
 * respond.
 */
public final class MeshWatch {
    private static final long INTERVAL_MS = 1_000;
    private static final long KEY_WAIT_MS = 100;

    /** The result of one poll. */
    public record State(Value.Struct mesh, Findings findings) {
        /**
         * Lays out the mesh and the findings. The findings get at most half of the lines, unless the mesh needs fewer.
         */
        List<String> lines(int columns, int linesMax) {
            List<String> problems = findings.lines(columns);
            int reserved = problems.isEmpty() ? 0 : Math.min(problems.size() + 1, linesMax / 2);
            List<String> lines = new ArrayList<>(new MeshDrawing(mesh).lines(columns, linesMax - reserved));
            if (!problems.isEmpty()) {
                lines.add("");
                lines.addAll(problems);
            }
            return lines;
        }

        String json() {
            return Printable.json(Value.Struct.builder()
                    .put("mesh", mesh)
                    .put("findings", findings.toValue())
                    .build());
        }
    }

    private final Supplier<State> source;
    private final State first;

    /** Polls once, so that a wrong URL or key ends the command before the screen changes. */
    public MeshWatch(Supplier<State> source) {
        this.source = source;
        this.first = source.get();
    }

    /**
     * Uses the whole screen of a terminal, until the user stops the watch. Without a terminal it prints the state
     * whenever it changes, and never returns.
     */
    public void run(String title, boolean isJson, PrintWriter out, PrintWriter err) {
        if (!isJson && Console.isInteractive() && drawsOnTerminal(title)) {
            return;
        }
        Consumer<String> print = whenChanged(out::println);
        Consumer<String> warn = whenChanged(sentence -> Console.warning(err, sentence));
        poll(
                state -> print.accept(
                        isJson
                                ? state.json()
                                : String.join(System.lineSeparator(), state.lines(Console.columns(), Integer.MAX_VALUE))
                                        + System.lineSeparator()),
                warn);
    }

    private static Consumer<String> whenChanged(Consumer<String> action) {
        String[] last = {""};
        return text -> {
            if (!text.equals(last[0])) {
                last[0] = text;
                action.accept(text);
            }
        };
    }

    /**
     * Draws on the whole screen until the user stops. Returns false immediately if the terminal cannot move its cursor.
     * Polling runs on another thread, so that a slow peer does not delay the keys.
     */
    private boolean drawsOnTerminal(String title) {
        try (Terminal terminal = FullScreen.systemTerminal()) {
            if (!FullScreen.isSupportedBy(terminal)) {
                return false;
            }
            Attributes attributes = terminal.enterRawMode();
            try (FullScreen screen = new FullScreen(terminal, Printable.line(title))) {
                Thread poller = Thread.ofVirtual()
                        .name("ibid-watch")
                        .start(() -> poll(
                                state -> screen.show(state::lines, "updated at " + FullScreen.time() + ", q to stop"),
                                screen::showError));
                terminal.handle(Terminal.Signal.INT, signal -> poller.interrupt());
                while (poller.isAlive()) {
                    if (FullScreen.readsStopKey(terminal, KEY_WAIT_MS)) {
                        poller.interrupt();
                    }
                }
            } finally {
                terminal.setAttributes(attributes);
            }
            return true;
        } catch (IOException broken) {
            throw CommandFailure.failure("the terminal cannot be used: " + broken.getMessage());
        }
    }

    /** Polls until the thread is interrupted. */
    private void poll(Consumer<State> show, Consumer<String> showError) {
        show.accept(first);
        try {
            while (true) {
                Thread.sleep(INTERVAL_MS);
                try {
                    show.accept(source.get());
                } catch (CommandFailure | IbidException failure) {
                    showError.accept(failure.getMessage() + "; retrying");
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
