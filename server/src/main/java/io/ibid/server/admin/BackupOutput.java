package io.ibid.server.admin;

import static io.ibid.server.threshold.ServerThreshold.BACKUP_STALL_MS;

import io.ibid.server.http.TimedOutput;
import io.ibid.server.routing.Principal;
import java.io.IOException;
import java.io.OutputStream;

/** The body of a backup. It fails when the client stops reading or its key is revoked, so that neither holds the snapshots for ever. */
final class BackupOutput extends OutputStream {
    private final OutputStream body;
    private final Principal principal;

    BackupOutput(OutputStream body, Principal principal) {
        this.body = new TimedOutput(body, BACKUP_STALL_MS);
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
        body.write(bytes, offset, length);
        Thread.yield(); // a virtual thread that never blocks would keep its carrier from other requests
    }

    @Override
    public void flush() throws IOException {
        body.flush();
    }

    @Override
    public void close() throws IOException {
        body.close();
    }
}
