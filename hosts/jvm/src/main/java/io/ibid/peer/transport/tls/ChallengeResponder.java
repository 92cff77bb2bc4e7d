package io.ibid.peer.transport.tls;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The streams below a dialler's TLS. They record the ClientHello, and respond to a {@link Challenge} when TLS first
 * reads. From then on they only pass bytes.
 */
final class ChallengeResponder {
    private final PushbackInputStream input;
    private final OutputStream output;
    private final Function<Challenge.Secret, List<SecretKey>> secrets;

    /** The bytes that TLS has written so far; null once TLS has begun to read. */
    private volatile @Nullable ByteArrayOutputStream clientHello = new ByteArrayOutputStream();

    private @Nullable Outcome outcome;

    record Outcome(Challenge.Secret asked, boolean isRejected) {}

    ChallengeResponder(InputStream input, OutputStream output, Function<Challenge.Secret, List<SecretKey>> secrets) {
        this.input = new PushbackInputStream(input, Challenge.denial().length);
        this.output = output;
        this.secrets = secrets;
    }

    /** Returns null unless the listener has sent both a challenge and its verdict. */
    @Nullable
    Outcome outcome() {
        return outcome;
    }

    InputStream input() {
        return new FilterInputStream(input) {
            @Override
            public int read() throws IOException {
                respondOnce();
                return in.read();
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                respondOnce();
                return in.read(into, offset, length);
            }

            @Override
            public void close() {}
        };
    }

    OutputStream output() {
        return new FilterOutputStream(output) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                ByteArrayOutputStream recording = clientHello;
                if (recording != null) {
                    recording.write(bytes, offset, length);
                }
                out.write(bytes, offset, length);
            }
        };
    }

    private void respondOnce() throws IOException {
        ByteArrayOutputStream sent = clientHello;
        if (sent == null) {
            return;
        }
        clientHello = null;
        if (peek(1)[0] == Challenge.RECORD) {
            Challenge challenge = Challenge.read(input, sent.toByteArray());
            output.write(challenge.response(secrets.apply(challenge.asked())));
            byte[] denial = Challenge.denial();
            outcome = new Outcome(challenge.asked(), Arrays.equals(peek(denial.length), denial));
        }
    }

    private byte[] peek(int length) throws IOException {
        byte[] next = new byte[length];
        new DataInputStream(input).readFully(next);
        input.unread(next);
        return next;
    }
}
