package io.ibid.bridge.arm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;

/** A running {@code calls.c}. Closing it sends SIGKILL. */
final class CallsProcess implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path log;
    private final Process process;

    CallsProcess(Command program, Path folder) throws IOException {
        log = Files.createTempFile(folder, "calls", ".log");
        process = program.in(folder).errorsTo(log).start();
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    void send(String method, Map<String, ?> request) throws IOException {
        process.getOutputStream().write((method + " " + JSON.writeValueAsString(request) + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Waits for the next reply or error. */
    JsonNode receive() throws Exception {
        FutureTask<String> line = new FutureTask<>(process.inputReader(UTF_8)::readLine);
        Thread.startVirtualThread(line);
        Wait.explained(this::log).untilTrue(line::isDone);
        assertThat(line.get()).as(log()).isNotNull();
        return JSON.readTree(line.get());
    }

    JsonNode reply() throws Exception {
        JsonNode response = receive();
        assertThat(response.has("code")).as(response::toString).isFalse();
        return response;
    }

    JsonNode call(String method, Map<String, ?> request) throws Exception {
        send(method, request);
        return reply();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
