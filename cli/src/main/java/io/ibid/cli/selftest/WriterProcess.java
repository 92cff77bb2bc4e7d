package io.ibid.cli.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.Ditto;
import io.ibid.DittoFactory;
import io.ibid.cli.terminal.ChildJvm;
import io.ibid.cli.terminal.WindowsArguments;
import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A child process that appends to a {@link Ledger}, and reports each acknowledged write, until it is killed. */
final class WriterProcess implements AutoCloseable {
    private static final Pattern ACKNOWLEDGEMENT = Pattern.compile("wrote (\\d+);");

    private final Process process;
    private final BufferedReader output;

    /** The number of the last write that the child has reported. */
    private long acknowledged;

    /** The child's last line that is neither an acknowledgement nor a frame of a stack trace. */
    private String lastMessage = "";

    WriterProcess(Path folder) throws IOException {
        process = ChildJvm.of(WriterProcess.class.getName(), List.of(folder.toString()))
                .redirectErrorStream(true)
                .start();
        output = process.inputReader(UTF_8);
    }

    /** Runs in the child, which also ends if its parent has gone. */
    public static void main(String[] arguments) {
        Path folder = Path.of(WindowsArguments.orElse(arguments)[0]);
        try (Ditto ditto = DittoFactory.create(Ledger.config(folder))) {
            for (long number = Ledger.verify(ditto, 0) + 1; !System.out.checkError(); number++) {
                Ledger.append(ditto, number);
                System.out.println("wrote " + number + ";");
            }
        }
    }

    void awaitWrites(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            if (!readAcknowledgement()) {
                throw CommandFailure.failure(
                        "the writing process exited with " + process.waitFor() + ": " + lastMessage);
            }
        }
    }

    /** Kills the child, and returns the number of its last acknowledged write. */
    long kill() throws IOException, InterruptedException {
        process.toHandle().destroyForcibly(); // unlike the process, its handle leaves the pipe open
        process.waitFor();
        while (readAcknowledgement()) {
            // The pipe still has the last acknowledgements, whose writes are the most at risk.
        }
        return acknowledged;
    }

    /** Returns false at the end of the child's output. */
    private boolean readAcknowledgement() throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher matcher = ACKNOWLEDGEMENT.matcher(line);
            if (matcher.matches()) {
                acknowledged = Long.parseLong(matcher.group(1));
                return true;
            }
            if (!line.startsWith("\t")) {
                lastMessage = line;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        output.close();
    }
}
