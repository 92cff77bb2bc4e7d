package io.ibid.bridge.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.radio.Radio;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A client's radio, from one {@code Open} until its {@code Close}. Thread-safe, and only {@link #dial} blocks. */
final class AppRadio implements Radio {
    static final int STREAMS_MAX = 64;

    /** Numbers the dials of all radios, so that a late answer cannot complete a dial of the next radio. */
    private static final AtomicLong LAST_DIAL = new AtomicLong();

    private final Call watch;
    private final Listener listener;
    private final Map<Long, CompletableFuture<AppStream>> dials = new HashMap<>();

    /** A stream removes itself without this radio's lock. */
    private final Map<Long, AppStream> streams = new ConcurrentHashMap<>();

    private boolean isClosed;

    AppRadio(Call watch, Listener listener) {
        this.watch = watch;
        this.listener = listener;
    }

    static Value.Struct command(String type) {
        return Value.Struct.EMPTY.with("type", Value.of(type));
    }

    private synchronized void send(Value command) {
        if (!isClosed) {
            watch.emit(command);
        }
    }

    Listener listener() {
        return listener;
    }

    @Nullable
    AppStream stream(long number) {
        return streams.get(number);
    }

    @Override
    public void advertise(byte[] advertisement) {
        send(command("Advertise").with("advertisement", new Value.Binary(advertisement)));
    }

    @Override
    public void scan(ScanMode mode) {
        send(command("Scan").with("mode", Value.of(Fields.nameOf(mode))));
    }

    @Override
    public ByteStream dial(String handle) throws IOException {
        long dial = LAST_DIAL.incrementAndGet();
        CompletableFuture<AppStream> outcome = beginDial(dial, handle);
        try {
            return outcome.get().asByteStream();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() == null ? null : e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            cancelDial(dial, outcome);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the dial was cancelled");
        }
    }

    private synchronized CompletableFuture<AppStream> beginDial(long dial, String address) throws IOException {
        if (isClosed) {
            throw new IOException("the radio is closed");
        }
        CompletableFuture<AppStream> outcome = new CompletableFuture<>();
        dials.put(dial, outcome);
        send(command("Dial").with("dial", Value.of(dial)).with("address", Value.of(address)));
        return outcome;
    }

    private synchronized void cancelDial(long dial, CompletableFuture<AppStream> outcome) {
        if (dials.remove(dial) != null) {
            send(command("CancelDial").with("dial", Value.of(dial)));
        } else if (!outcome.isCompletedExceptionally()) {
            outcome.join().close();
        }
    }

    /** Returns whether the engine takes the stream. */
    synchronized boolean onDialled(long dial, long number) {
        if (!dials.containsKey(dial)) {
            return false;
        }
        AppStream stream = tryAdd(number);
        if (stream == null) {
            onDialFailed(dial, "the radio has " + STREAMS_MAX + " links already");
            return false;
        }
        return Objects.requireNonNull(dials.remove(dial)).complete(stream);
    }

    /** Returns whether the engine was still waiting for that dial. */
    synchronized boolean onDialFailed(long dial, String cause) {
        CompletableFuture<AppStream> outcome = dials.remove(dial);
        return outcome != null && outcome.completeExceptionally(new IOException(cause));
    }

    /** Returns whether the engine takes the stream. */
    boolean onAccepted(long number) {
        AppStream stream = tryAdd(number);
        if (stream != null) {
            listener.onAccepted(stream.asByteStream());
        }
        return stream != null;
    }

    private synchronized @Nullable AppStream tryAdd(long number) {
        if (streams.containsKey(number)) {
            throw Fields.invalid("stream", "a number that is not in use, unlike " + number);
        }
        if (isClosed || streams.size() >= STREAMS_MAX) {
            return null;
        }
        AppStream stream = new AppStream(number, watch::emit, () -> streams.remove(number));
        streams.put(number, stream);
        return stream;
    }

    @Override
    public synchronized void close() {
        List.copyOf(dials.keySet()).forEach(dial -> onDialFailed(dial, "the radio is closed"));
        List.copyOf(streams.values()).forEach(AppStream::close);
        send(command("Close"));
        isClosed = true;
    }
}
