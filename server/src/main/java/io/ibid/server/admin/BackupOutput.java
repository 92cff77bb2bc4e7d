package io.ibid.server.admin;

import static io.ibid.core.threshold.ServerThreshold.BACKUP_STALL_MS;

import io.helidon.webserver.CloseConnectionException;
import io.ibid.peer.runtime.thread.Watchdog;
import io.ibid.server.routing.Principal;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** The body of a backup. It fails when the client stops reading or its key is revoked, so that neither holds the snapshots for ever. */
final class BackupOutput extends OutputStream {
    private interface Transfer {
        void run() throws IOException;
    }

    private final OutputStream body;
    private final Principal principal;

    BackupOutput(OutputStream body, Principal principal) {
        this.body = body;
        this.principal = principal;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // virtual threads are not preempted
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!principal.isValid()) {
            throw new IOException("the key has expired or was revoked");
        }
        inTime(() -> body.write(bytes, offset, length));
        Thread.yield(); // a virtual thread that never blocks would keep its carrier from other requests
    }

    @Override
    public void flush() throws IOException {
        inTime(body::flush);
    }

    @Override
    public void close() throws IOException {
        inTime(body::close);
    }

    /** A socket has no write timeout, so a timer interrupts a blocked write, which closes the connection. */
    private static void inTime(Transfer transfer) throws IOException {
        Watchdog watchdog = new Watchdog(BACKUP_STALL_MS, Thread.currentThread()::interrupt);
        try (watchdog) {
            transfer.run();
        } catch (IOException | UncheckedIOException | CloseConnectionException e) {
            Thread.interrupted(); // the watchdog's interrupt must not reach the audit log's file
            throw new IOException(
                    watchdog.hasExpired()
                            ? "the client has read nothing for " + BACKUP_STALL_MS.value() / 1000 + " s"
                            : "the connection was closed",
                    e);
        }
    }
}
