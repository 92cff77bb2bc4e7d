package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.runtime.device.MetadataStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The file that keeps the metadata of the small peer info. */
public final class MetadataFile implements MetadataStore {
    private static final Logger LOG = Logs.of("io.ibid.sdk");

    private final DatabaseDirectory directory;
    private final Offload offload;
    private final Path file;

    public MetadataFile(DatabaseDirectory directory, Offload offload) {
        this.directory = directory;
        this.offload = offload;
        this.file = directory.path().resolve("ditto_system_info").resolve("small_peer_info.json");
    }

    @Override
    public @Nullable String read() {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            byte[] json = SealedFile.readWhole(directory.cipher(), file);
            return AppMetadata.SMALL_PEER_INFO.checked(new String(json, StandardCharsets.UTF_8));
        } catch (IOException | IbidException e) {
            LOG.warn("Cannot read {}; the small peer info metadata starts empty: {}", file, e.getMessage());
            return null;
        }
    }

    @Override
    public void write(String json, Consumer<@Nullable Throwable> done) {
        offload.run(() -> write(json), done);
    }

    private void write(String json) {
        try {
            DurableDirectory.create(Objects.requireNonNull(file.getParent()));
            SealedFile.writeWhole(directory.cipher(), file, json.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IbidException(ErrorCode.IO_OPERATION_FAILED, file + " cannot be written: " + e.getMessage(), e);
        }
    }
}
