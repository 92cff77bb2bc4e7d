package io.ibid.peer.radio;

import io.ibid.peer.threshold.RadioThreshold;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.radio.RadioKind;
import java.util.ArrayList;
import java.util.List;

/** The open streams of one radio. Thread-safe. */
final class RadioStreams {
    /** A listener sends no more than this before the dialler has responded to its challenge. */
    private static final int CHALLENGE_BYTES_MAX = 64;

    private final RadioKind kind;
    private final List<RadioPipe> open = new ArrayList<>();
    /** The accepted streams whose dialler has not passed the challenge yet, oldest first. */
    private final List<RadioPipe> unproven = new ArrayList<>();

    private long acceptedCount;
    private boolean isClosed;

    RadioStreams(RadioKind kind) {
        this.kind = kind;
    }

    /** Registers a stream. If the radio is closed, so is the returned pipe. */
    synchronized RadioPipe add(String address, ByteStream stream) {
        RadioPipe pipe = new RadioPipe(kind, address, stream);
        open.removeIf(RadioPipe::isClosed);
        open.add(pipe);
        if (isClosed) {
            pipe.close();
        }
        return pipe;
    }

    /**
     * Registers an accepted stream. Strangers who connect and stay silent would fill the adapter, so a new stream
     * displaces the oldest unproven one.
     */
    synchronized RadioPipe addAccepted(ByteStream stream) {
        unproven.removeIf(pipe -> pipe.isClosed() || pipe.sentBytes() > CHALLENGE_BYTES_MAX);
        if (RadioThreshold.RADIO_UNPROVEN_STREAMS.isReachedBy(unproven.size())) {
            unproven.remove(0).close();
        }
        acceptedCount++;
        RadioPipe pipe = add(kind.transport() + ":incoming-" + acceptedCount, stream);
        unproven.add(pipe);
        return pipe;
    }

    synchronized void close() {
        isClosed = true;
        open.forEach(RadioPipe::close);
    }
}
