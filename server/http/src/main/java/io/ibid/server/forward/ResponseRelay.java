package io.ibid.server.forward;

import static io.ibid.server.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;

import io.helidon.webserver.http.ServerResponse;
import io.ibid.core.value.ByteWriter;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.QueryType;
import io.ibid.server.http.TimedOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Copies the body of a leader's response to the client as it arrives. Confined to the connection's thread. */
final class ResponseRelay extends OutputStream {
    private static final int END_OF_EVENT = '\n' << 8 | '\n';

    private final OutputStream out;
    private final Runnable afterEachPiece;
    private int lastTwoBytes = END_OF_EVENT;

    /** @param afterEachPiece may throw, to end the copy */
    ResponseRelay(ServerResponse response, Runnable afterEachPiece) {
        this.out = new TimedOutput(response.outputStream(), HTTP_WRITE_TIMEOUT_MS);
        this.afterEachPiece = afterEachPiece;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] piece, int offset, int length) throws IOException {
        out.write(piece, offset, length);
        out.flush();
        for (int i = Math.max(0, length - 2); i < length; i++) {
            lastTwoBytes = (lastTwoBytes << 8 | (piece[offset + i] & 0xff)) & 0xffff;
        }
        afterEachPiece.run();
    }

    /** Sends the last chunk, which tells the client that the body is complete. */
    void finish() throws IOException {
        out.close();
    }

    /** Ends the events of a live query with an error, as the leader would have. */
    void endEventsWith(Failure failure) throws IOException {
        if (lastTwoBytes != END_OF_EVENT) {
            throw new IOException("an event is incomplete");
        }
        ByteWriter event = new ByteWriter().bytes("data: ".getBytes(StandardCharsets.UTF_8));
        try (ApiResponse apiResponse = ApiResponse.failed(QueryType.SELECT, failure)) {
            event.bytes(apiResponse.head(Format.JSON));
            apiResponse.tail(Format.JSON, event::bytes);
        }
        out.write(event.bytes("\n\n".getBytes(StandardCharsets.UTF_8)).toByteArray());
        out.close();
    }
}
