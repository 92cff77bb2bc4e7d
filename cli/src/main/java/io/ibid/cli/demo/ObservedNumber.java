package io.ibid.cli.demo;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code n} in the first row of a member's live query, or 0 while there is none. Polling for it would take
 * the processors from the sync that the demo measures. Thread-safe.
 */
final class ObservedNumber implements AutoCloseable {
    private static final String EVENT = "data: ";

    /** A value, and the {@link System#nanoTime} at which it arrived in this process. */
    record Sample(long value, long arrivedNs) {}

    private final String member;
    private final Cancellation cancellation = new Cancellation();
    private Sample latest = new Sample(0, System.nanoTime());
    /** Null while the stream is open. */
    private @Nullable String whyEnded;

    private ObservedNumber(String member) {
        this.member = member;
    }

    /** Returns once the member has registered the observer. */
    static ObservedNumber start(String member, ApiClient api, String query) {
        ObservedNumber number = new ObservedNumber(member);
        String body = Json.write(
                Value.Struct.builder().put("statement", Value.of(query)).build());
        HttpRequest.Builder request = api.request("store/observe")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body));
        HttpResponse<InputStream> response = api.send(request, number.cancellation);
        if (response.statusCode() != 200) {
            throw api.rejection(response);
        }
        Thread.ofPlatform().daemon().name("observer-" + member).start(() -> number.read(response.body()));
        return number;
    }

    private void read(InputStream stream) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(EVENT)) {
                    update(numberIn((Value.Struct) Json.parse(line.substring(EVENT.length()))));
                }
            }
            end("the connection was closed");
        } catch (IOException | RuntimeException e) {
            end(e.toString());
        }
    }

    private static long numberIn(Value.Struct event) throws IOException {
        if (event.get("error") instanceof Value.Struct error && error.get("description") instanceof Value.Text text) {
            throw new IOException(text.value());
        }
        return event.get("items") instanceof Value.Array rows
                        && !rows.elements().isEmpty()
                        && rows.elements().getFirst() instanceof Value.Struct row
                        && row.get("n") instanceof Value.Int n
                ? n.value()
                : 0;
    }

    private synchronized void update(long value) {
        latest = new Sample(value, System.nanoTime());
        notifyAll();
    }

    private synchronized void end(String reason) {
        whyEnded = reason;
        notifyAll();
    }

    synchronized Sample latest() {
        if (whyEnded != null) {
            throw CommandFailure.failure("the live query at " + member + " has ended: " + whyEnded);
        }
        return latest;
    }

    /** Waits until the number has reached the goal or the time is over, and returns the latest sample. */
    synchronized Sample await(long goal, long limitMs) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        try {
            while (latest().value() < goal && System.nanoTime() - deadlineNs < 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
            return latest;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failure("interrupted");
        }
    }

    @Override
    public void close() {
        cancellation.request();
    }
}
