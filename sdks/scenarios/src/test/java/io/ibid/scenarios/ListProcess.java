package io.ibid.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One run of an app of {@link KilledLists}. */
public record ListProcess(Process process) {
    private static final String SAVED = "saved ";
    private static final int KILLED_BY_SIGKILL = 128 + 9;

    void send(String command) throws IOException {
        process.outputWriter(UTF_8).append(command).append('\n').flush();
    }

    public Set<String> shownTitles() throws IOException {
        send("list");
        return Set.of(readAfter("shown ").split(" "));
    }

    void awaitTitles(Set<String> titles) {
        Wait.until(() -> missingOf(titles), Set::isEmpty);
    }

    private Set<String> missingOf(Set<String> titles) throws IOException {
        Set<String> missing = new HashSet<>(titles);
        missing.removeAll(shownTitles());
        return missing;
    }

    /** Waits for the next acknowledgement, and returns its title. */
    String readSaved() throws IOException {
        return readAfter(SAVED);
    }

    /** Kills the app, and returns the titles of the acknowledgements that were still in its pipe. */
    List<String> kill() throws InterruptedException {
        process.toHandle().destroyForcibly(); // The process's own method would close that pipe.
        assertThat(process.waitFor()).isEqualTo(KILLED_BY_SIGKILL);
        return process.inputReader(UTF_8)
                .lines()
                .filter(line -> line.startsWith(SAVED))
                .map(line -> line.substring(SAVED.length()))
                .toList();
    }

    /** Passes on the other lines, in which Flutter reports its test. */
    private String readAfter(String prefix) throws IOException {
        while (true) {
            String line = process.inputReader(UTF_8).readLine();
            assertThat(line).as("the next line of %s", process).isNotNull().doesNotContain("EXCEPTION CAUGHT");
            if (line.startsWith(prefix)) {
                return line.substring(prefix.length());
            }
            System.out.println(line);
        }
    }
}
