package io.ibid.acceptance.examples;

import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Real terminals, in a tmux server that belongs to the test. */
final class Tmux implements AutoCloseable {

    private final Path folder;
    private final Thread hook = new Thread(this::end, "end-the-terminals");

    Tmux(Path folder) {
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(hook); // its terminals would outlive a run that is interrupted
    }

    private String socket() {
        return folder.resolve("tmux").toString();
    }

    /** A terminal in which a program runs. */
    final class Screen {
        private final String name;

        private Screen(String name) {
            this.name = name;
        }

        /** Types text, and keys by their names: {@code Enter}, {@code Tab}, {@code C-c}. */
        void press(String text, String... keys) throws IOException, InterruptedException {
            tmux("send-keys", "-t", name, "-l", text);
            for (String key : keys) {
                tmux("send-keys", "-t", name, key);
            }
        }

        /** Waits until these are the last lines. */
        void endsWith(String text) {
            Wait.explained(() -> "waited for the end \"" + text + "\"")
                    .everyMs(50)
                    .untilValue(this::shown, shown -> shown.endsWith(text));
        }

        private String shown() throws IOException, InterruptedException {
            return tmux("capture-pane", "-p", "-t", name).stripTrailing();
        }
    }

    /**
     * Opens a terminal for a command, which inherits the environment of the first terminal. A shell survives the
     * command's Ctrl-C and shows its exit code, because tmux 3.3 does not always notice that a program has ended.
     */
    Screen open(String name, List<String> command, Map<String, String> environment)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("new-session", "-d", "-s", name, "-x", "80", "-y", "24"));
        arguments.addAll(List.of("-c", folder.toString(), "--"));
        arguments.addAll(List.of("sh", "-c", "trap : INT; \"$0\" \"$@\"; echo \"exit code $?\"; exec cat"));
        arguments.addAll(command);
        run(arguments, environment);
        return new Screen(name);
    }

    private String tmux(String... arguments) throws IOException, InterruptedException {
        return run(List.of(arguments), Map.of());
    }

    private String run(List<String> arguments, Map<String, String> environment)
            throws IOException, InterruptedException {
        return Command.of("tmux", "-S", socket(), "-f", "/dev/null")
                .arguments(arguments.toArray())
                .with(environment)
                .output();
    }

    private void end() {
        try {
            Command.of("tmux", "-S", socket(), "kill-server").start().waitFor();
        } catch (IOException e) {
            throw new AssertionError("the terminals stay open", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(hook);
        end();
    }
}
