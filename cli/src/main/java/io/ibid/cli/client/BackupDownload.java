package io.ibid.cli.client;

import static io.ibid.server.threshold.ServerThreshold.BACKUP_STALL_MS;

import io.ibid.peer.platform.Watchdog;
import io.ibid.server.admin.BackupHandler;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.time.Duration;

/**
 * Copies a server's backup into a stream. The caller must verify the backup, because a server that fails midway reports
 * that inside the body.
 */
public final class BackupDownload {
    private static final int BLOCK_BYTES = 256 << 10;

    private BackupDownload() {}

    /**
     * Downloads a backup.
     *
     * @param isOneDatabase whether to back up only the client's database, even with the operator key
     * @throws IOException if {@code out} fails
     * @throws CommandFailure if the server rejects the request, stalls or disconnects
     */
    public static void run(ApiClient api, boolean isOneDatabase, boolean mustBeEncrypted, OutputStream out)
            throws IOException {
        String path = "backup?errors=inline" + (isOneDatabase ? "&scope=database" : "");
        HttpResponse<InputStream> response =
                api.send(api.request(path).timeout(Duration.ofMillis(BACKUP_STALL_MS.value())), new Cancellation());
        if (response.statusCode() != 200) {
            throw api.rejection(response);
        }
        try {
            if (mustBeEncrypted
                    && response.headers()
                            .firstValue(BackupHandler.ENCRYPTED_HEADER)
                            .isEmpty()) {
                throw CommandFailure.failure("--encryption-key was given, but " + api.origin()
                        + " is not encrypted, and its backup would not be;"
                        + " encrypt its folder with convert --new-encryption-key");
            }
            byte[] block = new byte[BLOCK_BYTES];
            for (int count = read(api, response, block); count >= 0; count = read(api, response, block)) {
                out.write(block, 0, count);
            }
        } finally {
            ApiClient.abort(response);
        }
    }

    private static int read(ApiClient api, HttpResponse<InputStream> response, byte[] block) {
        Watchdog watchdog = new Watchdog(BACKUP_STALL_MS, () -> ApiClient.abort(response));
        try (watchdog) {
            return response.body().read(block);
        } catch (IOException e) {
            throw CommandFailure.failure("the backup is incomplete and was discarded: "
                    + (watchdog.hasExpired()
                            ? api.origin() + " has sent nothing for " + BACKUP_STALL_MS.value() / 1000 + " s"
                            : "the connection to " + api.origin() + " broke; the server's log may say why"));
        }
    }
}
