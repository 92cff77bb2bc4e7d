package io.ibid.cli;

import io.ibid.cli.terminal.Console;
import io.ibid.transfer.message.CommandFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs the usual commands in one JVM, which records their classes for {@link ClassCacheWriter}: a shell, and a server
 * and a peer that sync on loopback. Their files go into the working directory.
 */
public final class TrainingRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final long POLL_MS = 200;
    private static final int DOCUMENTS = 200;
    private static final Pattern READY = Pattern.compile("ready http=(\\S+) peer=(\\S+) ");

    private static final String STATEMENTS = """
            INSERT INTO cars DOCUMENTS ({'_id': 'a', 'year': 2020});
            UPDATE cars SET year = 2021 WHERE _id = 'a';
            SELECT * FROM cars WHERE year > 2000 ORDER BY year LIMIT 5;
            SELECT COUNT(*) FROM system:collections;
            """;

    private final String apiKey = "--api-key=" + UUID.randomUUID();

    private final String devToken = "--dev-token=" + UUID.randomUUID();

    private record Listener(String url, String peerAddress) {}

    private TrainingRun() {}

    /** Halts in the end, because the shutdown hooks of the server and the peer would each choose the exit code. */
    public static void main(String[] arguments) throws InterruptedException {
        FutureTask<Boolean> training = new FutureTask<>(() -> {
            new TrainingRun().train();
            return true;
        });
        Thread.ofPlatform().start(training);
        try {
            training.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            Runtime.getRuntime().halt(0);
        } catch (ExecutionException | TimeoutException e) {
            System.err.println(e);
            Runtime.getRuntime().halt(CommandFailure.FAILURE);
        }
    }

    private void train() throws IOException, InterruptedException {
        System.setIn(new ByteArrayInputStream(STATEMENTS.getBytes(StandardCharsets.UTF_8)));
        run("shell", "--data=peer");
        Listener server = start("serve", "--data=server", "--http=127.0.0.1:0", "--peer=127.0.0.1:0", devToken, apiKey);
        Listener peer = start(
                "peer",
                "--data=peer",
                "--http=127.0.0.1:0",
                "--listen=127.0.0.1:0",
                "--connect=" + server.peerAddress(),
                "--subscribe=SELECT * FROM cars",
                devToken,
                apiKey);
        Path cars = Files.write(
                Path.of("cars.jsonl"),
                IntStream.range(0, DOCUMENTS).mapToObj(TrainingRun::car).toList());
        run("import", cars.toString(), "--collection=cars", "--url=" + peer.url(), apiKey);
        execute(peer, "UPDATE cars SET note = 'edited' WHERE _id = 'a'");
        while (!execute(server, "SELECT note FROM cars WHERE _id = 'a'").contains("edited")) {
            Thread.sleep(POLL_MS);
        }
        run("status", "--url=" + server.url(), apiKey);
    }

    private static String car(int number) {
        return "{\"_id\":\"car " + number
                + "\",\"year\":2020,\"price\":1.5,\"sold\":{\"paid\":true},\"tags\":[\"red\"]}";
    }

    private String execute(Listener listener, String statement) {
        return run("dql", "--url=" + listener.url(), apiKey, statement);
    }

    /** Starts a command that keeps running, and waits for its ready line. */
    private static Listener start(String... arguments) {
        CompletableFuture<Listener> listener = new CompletableFuture<>();
        PrintWriter out = new PrintWriter(new StringWriter() {
            @Override
            public void flush() {
                Matcher ready = READY.matcher(getBuffer());
                if (ready.find()) {
                    listener.complete(new Listener(ready.group(1), ready.group(2)));
                }
            }
        });
        Thread.ofPlatform().start(() -> {
            int code = Main.run(out, Console.stderr(), arguments);
            listener.completeExceptionally(exited(arguments[0], code));
        });
        return listener.join();
    }

    private static String run(String... arguments) {
        StringWriter out = new StringWriter();
        int code = Main.run(new PrintWriter(out), Console.stderr(), arguments);
        if (code != 0) {
            throw exited(arguments[0], code);
        }
        return out.toString();
    }

    private static CommandFailure exited(String command, int code) {
        return CommandFailure.failure("the command " + command + " has exited with " + code);
    }
}
