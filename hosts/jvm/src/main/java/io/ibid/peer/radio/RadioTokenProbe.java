package io.ibid.peer.radio;

import io.ibid.core.threshold.TransportThreshold;
import io.ibid.peer.platform.Watchdog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/**
 * The exchange by which a dialler asks a device for the token that its advertisement lacks. The request is a type byte
 * and a nonce, and {@link RadioTokens#respondTo} makes the response. Both methods block, until the timeout of a
 * handshake at most.
 */
final class RadioTokenProbe {
    /** No TLS record begins with this byte. */
    private static final byte REQUEST = 1;

    private RadioTokenProbe() {}

    /** Returns the device's key prefix, or an empty result if it is a stranger. Closes the pipe. */
    static OptionalInt request(RadioPipe pipe, RadioTokens tokens) throws IOException {
        try (Watchdog timeout = new Watchdog(TransportThreshold.TLS_HANDSHAKE_MS, pipe::close)) {
            byte[] nonce = tokens.newProbeNonce();
            pipe.write(List.of(ByteBuffer.allocate(1 + nonce.length)
                    .put(REQUEST)
                    .put(nonce)
                    .array()));
            return tokens.readResponse(pipe.peek(RadioTokens.RESPONSE_BYTES), nonce);
        } finally {
            pipe.close();
        }
    }

    /** Responds if an accepted stream begins with a request. Otherwise returns false, and consumes no byte. */
    static boolean tryRespond(RadioPipe pipe, RadioTokens tokens) throws IOException {
        try (Watchdog timeout = new Watchdog(TransportThreshold.TLS_HANDSHAKE_MS, pipe::close)) {
            if (pipe.peek(1)[0] != REQUEST) {
                return false;
            }
            byte[] request = pipe.peek(1 + RadioTokens.PROBE_NONCE_BYTES);
            pipe.write(List.of(tokens.respondTo(Arrays.copyOfRange(request, 1, request.length))));
            pipe.closeAfterRemote();
            return true;
        }
    }
}
