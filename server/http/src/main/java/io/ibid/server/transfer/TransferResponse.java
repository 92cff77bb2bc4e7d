package io.ibid.server.transfer;

import io.helidon.http.HeaderNames;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.value.Value;
import io.ibid.server.http.EventStream;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import io.ibid.server.http.Spool;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The response to an import or export: one ordinary response at the end, or server-sent events if the client accepts
 * them.
 */
sealed interface TransferResponse {
    /** Does the work and sends its result. */
    interface Work {
        void run(TransferResponse response) throws InterruptedException;
    }

    interface PieceWriter {
        void write(byte[] piece) throws IOException;
    }

    static TransferResponse of(Exchange exchange, Transfer transfer) {
        boolean acceptsEvents = Objects.requireNonNullElse(exchange.header(HeaderNames.ACCEPT), "")
                .contains("text/event-stream");
        return acceptsEvents && !exchange.isHead()
                ? new Events(exchange, transfer, new EventStream(exchange.response()))
                : new Plain(exchange, transfer);
    }

    void respond(Work work) throws InterruptedException;

    void sendProgress();

    void sendReport(List<String> lines);

    void sendFile(Spool file);

    private static Value report(List<String> lines, Transfer transfer) {
        return Value.Struct.builder()
                .put(
                        "report",
                        new Value.Array(lines.stream().<Value>map(Value::of).toList()))
                .put("warnings", transfer.warnings())
                .build();
    }

    /** Passes the file on in pieces, and stops if the caller's credential becomes invalid. */
    private static void copy(Spool file, Exchange exchange, PieceWriter pieces) throws IOException {
        file.sendTo(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!exchange.principal().isValid()) {
                    throw new IOException(exchange.principal().invalidated().description());
                }
                pieces.write(Arrays.copyOfRange(bytes, offset, offset + length));
            }
        });
    }

    record Plain(Exchange exchange, Transfer transfer) implements TransferResponse {
        @Override
        public void respond(Work work) throws InterruptedException {
            work.run(this);
        }

        @Override
        public void sendProgress() {}

        @Override
        public void sendReport(List<String> lines) {
            exchange.sendJson(200, report(lines, transfer));
        }

        @Override
        public void sendFile(Spool file) {
            exchange.principal().requireValid();
            exchange.response().header(HeaderNames.CONTENT_DISPOSITION, "attachment");
            exchange.response().header(HeaderNames.CACHE_CONTROL, "no-store");
            exchange.response().header(HeaderNames.create("X-Content-Type-Options"), "nosniff");
            exchange.sendUncompressed(
                    200, "application/octet-stream", file.size(), out -> copy(file, exchange, out::write));
        }
    }

    record Events(Exchange exchange, Transfer transfer, EventStream events) implements TransferResponse {
        @Override
        public void respond(Work work) throws InterruptedException {
            try {
                work.run(this);
            } catch (Rejection rejection) {
                Failure failure = exchange.guarded(rejection.failure());
                events.send(Value.Struct.builder()
                        .put("error", failure.toValue())
                        .put("warnings", transfer.warnings())
                        .build());
            }
            events.end();
        }

        @Override
        public void sendProgress() {
            send("progress", transfer.progress());
        }

        @Override
        public void sendReport(List<String> lines) {
            events.send(report(lines, transfer));
        }

        @Override
        public void sendFile(Spool file) {
            send("size", Value.of(file.size()));
            try {
                copy(file, exchange, piece -> send("chunk", new Value.Binary(piece)));
            } catch (IOException e) {
                exchange.principal().requireValid();
                throw new Failure(500, ErrorCode.STORE_BACKEND.text(), "cannot read the buffered export: " + e)
                        .rejection();
            }
            sendReport(List.of());
        }

        private void send(String name, Value value) {
            events.send(Value.Struct.builder().put(name, value).build());
        }
    }
}
