package io.ibid.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/** The process of a driver, and the commands that it has been sent. One thread may use it. */
public final class Driver implements AutoCloseable {
    /** The longest wait for a message. */
    static final long LIMIT_SECONDS = Long.getLong("ibid.scenario.seconds", Wait.LIMIT_SECONDS);

    private static final int LINES_SHOWN = 16;
    private static final int LOG_CHARS_SHOWN = 6_000;

    /** The fields that a test may leave out, by command. A driver always gets them. */
    private static final Map<String, Map<String, Object>> DEFAULTS = Map.of(
            "open", Map.of("databaseID", ShopServer.DATABASE),
            "execute", Map.of("args", Map.of(), "inTransaction", false),
            "transaction", Map.of("readOnly", false),
            "observe", Map.of("args", Map.of(), "manual", false),
            "observeOnce", Map.of("args", Map.of()),
            "subscribe", Map.of("args", Map.of()),
            "transports", Map.of("lan", false, "connect", List.of()),
            "login", Map.of("provider", ShopServer.PROVIDER),
            "onExpiration", Map.of("provider", ShopServer.PROVIDER),
            "attach", Map.of("metadata", Map.of()));

    private final Function<Path, String> pathNames;
    private final Process process;
    private final Writer commands;
    private final Path log;
    private final Thread reader;

    // This object's monitor guards the following fields, and the state of each call.
    private final List<Call> calls = new ArrayList<>();
    private final Deque<String> transcript = new ArrayDeque<>();
    /** Why no further message will come, or null. */
    private String end;

    /** Starts a driver, whose stderr goes to a new file in the folder. */
    public Driver(DriverProgram program, Path folder) throws IOException {
        pathNames = program.pathNames();
        log = Files.createTempFile(folder, "driver-", ".log");
        process = Command.of(program.words())
                .with(program.environment())
                .in(folder)
                .errorsTo(log)
                .start();
        commands = process.outputWriter(UTF_8);
        reader = Thread.ofPlatform().daemon().name("driver-" + process.pid()).start(this::readMessages);
    }

    /** A command, with the messages that have come for it. Their values are {@linkplain Notation plain objects}. */
    public final class Call {
        private final Map<String, Object> command;
        private final List<Object> events = new ArrayList<>();
        private Map<String, Object> answer;

        private Call(Map<String, Object> command) {
            this.command = command;
        }

        public long id() {
            return (Long) command.get("id");
        }

        /** Returns the command as it travels, for use in another command. */
        public Map<String, Object> command() {
            return command;
        }

        /** Waits for the answer, which has the field {@code ok} or {@code error}. */
        public Map<String, Object> answer() {
            await("the answer to " + this, this::isAnswered);
            return answer;
        }

        /** Waits for the answer, which must be a success, and returns its value. */
        public Map<String, Object> ok() {
            if (answer().containsKey("error")) {
                throw failure(this + " failed: " + answer.get("error"));
            }
            return Notation.fields(answer.get("ok"));
        }

        public boolean isAnswered() {
            synchronized (Driver.this) {
                return answer != null;
            }
        }

        public boolean hasEvent() {
            synchronized (Driver.this) {
                return !events.isEmpty();
            }
        }

        /** Waits for the next event, and removes it. */
        public Map<String, Object> nextEvent() {
            synchronized (Driver.this) {
                await("an event of " + this, this::hasEvent);
                return Notation.fields(events.removeFirst());
            }
        }

        /** Removes events up to the first wanted one, and returns that. */
        public Map<String, Object> awaitEvent(Predicate<Map<String, Object>> isWanted) {
            long deadlineNs = System.nanoTime() + SECONDS.toNanos(LIMIT_SECONDS);
            while (System.nanoTime() - deadlineNs < 0) {
                Map<String, Object> event = nextEvent();
                if (isWanted.test(event)) {
                    return event;
                }
            }
            throw failure("the wanted event of " + this + " did not come");
        }

        @Override
        public String toString() {
            return "%.300s".formatted(Notation.print(command));
        }
    }

    /** Gives a command its id, and does not send it. */
    public synchronized Call prepare(String op, Map<String, ?> fields) {
        Map<String, Object> command = new LinkedHashMap<>();
        command.put("id", calls.size() + 1L);
        command.put("op", op);
        command.putAll(fields);
        DEFAULTS.getOrDefault(op, Map.of()).forEach(command::putIfAbsent);
        command.computeIfPresent("args", (name, args) -> Notation.tag(args));
        for (String field : List.of("directory", "path", "caFile")) {
            command.computeIfPresent(field, (name, file) -> pathNames.apply(Path.of(file.toString())));
        }
        calls.add(new Call(command));
        return calls.getLast();
    }

    /** Sends a command, and does not wait for its answer. */
    public Call send(String op, Map<String, ?> fields) {
        return send(prepare(op, fields));
    }

    Call send(Call call) {
        String line = Notation.print(call.command);
        record("> " + line);
        try {
            commands.write(line + "\n");
            commands.flush();
        } catch (IOException e) {
            throw failure("sending " + call + " failed: " + e);
        }
        return call;
    }

    public long pid() {
        return process.pid();
    }

    /** Ends the driver's input, and demands that it exits with 0. */
    public void finish() throws IOException, InterruptedException {
        commands.close();
        if (!process.waitFor(LIMIT_SECONDS, SECONDS)) {
            throw failure("the driver did not exit at the end of its input");
        }
        if (process.exitValue() != 0) {
            throw failure("the driver exited with " + process.exitValue());
        }
    }

    /** Kills the process with SIGKILL. Afterwards each call has all messages that the driver had written. */
    public void kill() {
        // Process.destroyForcibly would also close the pipe, with the messages that are still in it.
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
        try {
            process.waitFor();
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        kill();
        process.destroy();
    }

    /** Returns what the driver has written to stderr so far. */
    String log() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns an error that also shows the last messages, and the end of the driver's stderr. */
    public synchronized AssertionError failure(String problem) {
        try {
            String errors = new String(Files.readAllBytes(log), UTF_8);
            return new AssertionError("%s%nThe last messages:%n%s%nThe driver's stderr:%n%s"
                    .formatted(
                            problem,
                            String.join("\n", transcript),
                            errors.substring(Math.max(0, errors.length() - LOG_CHARS_SHOWN))));
        } catch (IOException e) {
            throw new UncheckedIOException(problem, e);
        }
    }

    private synchronized void await(String what, BooleanSupplier hasCome) {
        long deadlineNs = System.nanoTime() + SECONDS.toNanos(LIMIT_SECONDS);
        while (!hasCome.getAsBoolean()) {
            long leftNs = deadlineNs - System.nanoTime();
            if (end != null || leftNs <= 0) {
                throw failure("waited for " + what + (end == null ? " for " + LIMIT_SECONDS + " s" : ", but " + end));
            }
            try {
                NANOSECONDS.timedWait(this, leftNs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw failure("the wait for " + what + " was interrupted");
            }
        }
    }

    private void readMessages() {
        String reason;
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                record("< " + line);
                receive(Notation.fields(Notation.untag(Notation.parse(line))));
            }
            reason = process.waitFor(LIMIT_SECONDS, SECONDS)
                    ? "the driver has ended with the code " + process.exitValue()
                    : "the driver has closed its output";
        } catch (IOException | InterruptedException | RuntimeException e) {
            reason = "the driver broke the protocol: " + e;
        }
        synchronized (this) {
            end = reason;
            notifyAll();
        }
    }

    private synchronized void receive(Map<String, Object> message) {
        Call call = calls.get(Math.toIntExact((Long) message.remove("id")) - 1);
        if (message.containsKey("event")) {
            call.events.add(message.get("event"));
        } else if (call.answer == null && message.containsKey("ok") != message.containsKey("error")) {
            call.answer = message;
        } else {
            throw new IllegalStateException(call + " must have one answer, which is either ok or error");
        }
        notifyAll();
    }

    private synchronized void record(String line) {
        transcript.add("%.400s".formatted(line));
        if (transcript.size() > LINES_SHOWN) {
            transcript.removeFirst();
        }
    }
}
