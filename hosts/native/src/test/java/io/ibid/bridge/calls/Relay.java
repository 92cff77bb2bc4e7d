package io.ibid.bridge.calls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.CPrograms;
import io.ibid.bridge.CTarget;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A process of {@code relay.c}, through which a {@link TestClient} uses {@code ibid.h}. Each client has a queue. */
final class Relay {
    private static final byte[] NO_ARGUMENTS = {};

    private final CTarget target;
    private final Path log;
    private final Process process;

    /** The receiver of each queue, by its number. */
    private final List<Calls.Outbox> receivers = new CopyOnWriteArrayList<>();

    private volatile CompletableFuture<Value> blockingAnswer = new CompletableFuture<>();

    Relay(CTarget target, Path folder) throws IOException, InterruptedException {
        this.target = target;
        Path program = target.compile(CPrograms.MODULE.resolve("src/test/c/relay.c"), folder.resolve("relay"));
        log = folder.resolve("stderr");
        process = target.command(program).errorsTo(log).start();
        Thread.ofPlatform().daemon().start(this::passMessages);
    }

    private void passMessages() {
        try (InputStream in = process.getInputStream()) {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next >= 0; next = in.read()) {
                if (next != '\n') {
                    line.append((char) next);
                    continue;
                }
                String[] words = line.toString().split(" ");
                line.setLength(0);
                long id = Long.parseLong(words[1]);
                byte[] body = in.readNBytes(Integer.parseInt(words[3]));
                if (id == 0) {
                    blockingAnswer.complete(Cbor.decodeAny(body));
                } else {
                    Calls.Kind kind = Calls.Kind.values()[Integer.parseInt(words[2])];
                    receivers.get(Integer.parseInt(words[0])).post("", id, kind, body);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void command(String verb, int queue, long id, String method, byte[] request) {
        try {
            OutputStream out = process.getOutputStream();
            out.write((verb + " " + queue + " " + id + " " + method + " " + request.length + "\n").getBytes(US_ASCII));
            out.write(request);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Value callAndWait(int queue, String method, Value request) {
        blockingAnswer = new CompletableFuture<>();
        command("call", queue, 0, method, Cbor.encode(request));
        Value answer =
                blockingAnswer.orTimeout(Wait.LIMIT_SECONDS, TimeUnit.SECONDS).join();
        assertThat(answer.toString()).doesNotContain("message");
        return answer;
    }

    private int newQueue(Calls.Outbox receiver) {
        receivers.add(receiver);
        return receivers.size() - 1;
    }

    Connection open(Value.Struct options, Calls.Outbox callback) {
        int owner = newQueue(callback);
        String directory = target.nameOf(Path.of(((Value.Text) options.get("directory")).value()));
        Value database = callAndWait(owner, "database.open", options.with("directory", Value.of(directory)));
        Map<String, Integer> queues = new HashMap<>();
        return new Connection() {
            private int queueOf(String client) {
                return queues.computeIfAbsent(client, name -> {
                    int queue = newQueue(callback);
                    callAndWait(queue, "database.attach", database);
                    return queue;
                });
            }

            @Override
            public void call(String client, long id, String method, byte[] arguments) {
                command("send", queueOf(client), id, method, arguments);
            }

            @Override
            public void cancel(String client, long id) {
                command("cancel", queueOf(client), id, "-", NO_ARGUMENTS);
            }

            @Override
            public void disconnect(String client) {
                command("close", queueOf(client), 0, "-", NO_ARGUMENTS);
                queues.remove(client);
            }

            @Override
            public void close() {
                callAndWait(owner, "database.close", Value.Struct.EMPTY);
            }
        };
    }

    /** Ends the process, which the sanitizers must find clean. */
    void end() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    }
}
