package io.ibid.server.forward;

import static io.ibid.server.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;

import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.value.ByteWriter;
import io.ibid.server.http.Answer;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.TimedOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Copies the body of a leader's response to the client as it arrives. Confined to the connection's thread. */
final class ResponseRelay {
    private static final int PIECE_BYTES = 16 << 10;
    private static final int END_OF_EVENT = '\n' << 8 | '\n';

    private final OutputStream out;
    private int lastTwoBytes = END_OF_EVENT;

    ResponseRelay(ServerResponse response) {
        this.out = new TimedOutput(response.outputStream(), HTTP_WRITE_TIMEOUT_MS);
    }

    /**
     * Copies the body. The output is closed only after a complete body, since closing it sends the last chunk.
     *
     * @param betweenPieces may throw, to end the copy
     */
    void copy(InputStream body, Runnable betweenPieces) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        for (int count = body.read(piece); count >= 0; count = body.read(piece)) {
            out.write(piece, 0, count);
            out.flush();
            for (int i = Math.max(0, count - 2); i < count; i++) {
                lastTwoBytes = (lastTwoBytes << 8 | (piece[i] & 0xff)) & 0xffff;
            }
            betweenPieces.run();
        }
        out.close();
    }

    /** Ends the events of a live query with an error, as the leader would have. */
    void endEventsWith(Failure failure) throws IOException {
        if (lastTwoBytes != END_OF_EVENT) {
            throw new IOException("an event is incomplete");
        }
        ByteWriter event = new ByteWriter().bytes("data: ".getBytes(StandardCharsets.UTF_8));
        try (Answer answer = Answer.failed(QueryType.SELECT, failure)) {
            event.bytes(answer.head(Format.JSON));
            answer.tail(Format.JSON, event::bytes);
        }
        out.write(event.bytes("\n\n".getBytes(StandardCharsets.UTF_8)).toByteArray());
        out.close();
    }
}
