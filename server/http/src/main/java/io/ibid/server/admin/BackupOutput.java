package io.ibid.server.admin;

import static io.ibid.server.threshold.ServerThreshold.BACKUP_STALL_MS;

import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.runtime.statement.ResourceShare.Permit;
import io.ibid.server.admission.ClientShare;
import io.ibid.server.backup.BackupWriter;
import io.ibid.server.backup.Manifest;
import io.ibid.server.http.TimedOutput;
import io.ibid.server.routing.Principal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response body of a backup. Writing fails when the client stops reading or its key is revoked, so that such a
 * client cannot hold the snapshots forever.
 */
final class BackupOutput extends OutputStream {
    private final OutputStream body;
    private final Principal principal;
    private final ClientShare share;

    /**
     * The backup's share of a processor. Null while the backup waits for its client, so that it does not keep a
     * processor from other requests.
     */
    private @Nullable Permit permit;

    BackupOutput(OutputStream body, Principal principal, ClientShare share) {
        this.body = new TimedOutput(body, BACKUP_STALL_MS);
        this.principal = principal;
        this.share = share;
    }

    /** Writes the backup, sharing the processors with long reads. */
    Manifest writeBackup(List<BackupSource> sources) throws IOException {
        try {
            return BackupWriter.write(sources, this, this::awaitTimeSlice);
        } finally {
            endTimeSlice();
        }
    }

    private void awaitTimeSlice() {
        if (permit == null) {
            permit = share.beginLongRead();
        }
        while (!permit.tryProceed()) {
            // Each attempt blocks for a while.
        }
    }

    private void endTimeSlice() {
        if (permit != null) {
            permit.close();
            permit = null;
        }
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (!principal.isValid()) {
            throw new IOException("the key has expired or was revoked");
        }
        endTimeSlice();
        body.write(bytes, offset, length);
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
