package io.ibid.web.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.Value;
import io.ibid.runtime.encryption.KeyCopies;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the database of a volume as a folder of the JVM, in the layout of release 0.3.0, which every later release
 * opens. The store and the attachments are copied as they are, and so stay encrypted. Used once.
 */
public final class FolderExport {
    private static final String FORMAT = "ibid directory 2, sorted-files";
    private static final int COPY_BYTES = 1 << 20;

    /** Receives the files, one after the other, and makes them durable. */
    public interface Target {
        /** Appends to a file, which it creates first if necessary. The path is relative to the new folder. */
        void append(String path, byte[] bytes, int length) throws IOException;
    }

    private final Volume volume;
    private final FolderKeys keys;
    private final StoreIdentity identity;
    private final Target target;
    private final byte[] buffer = new byte[COPY_BYTES];

    /** The metadata of the small peer info, which the JVM keeps in a file; null if the application has set none. */
    private @Nullable String metadataJson;

    FolderExport(Volume volume, FolderKeys keys, StoreIdentity identity, Target target) {
        this.volume = volume;
        this.keys = keys;
        this.identity = identity;
        this.target = target;
    }

    /**
     * Reads from the open store, and removes its location marker if that is valid. The JVM would not recognize the
     * marker, and would treat the store as a copy. A store without a marker keeps its id, and so its progress of sync.
     */
    void prepare(Storage store) {
        String place;
        try (Snapshot snapshot = store.snapshot()) {
            place = Metadata.place(snapshot);
            if (LocalStateTable.get(snapshot, "small_peer_info", "metadata") instanceof Value.Text(String json)) {
                metadataJson = json;
            }
        }
        if (place != null && identity.residence().isAt(place)) {
            Batch batch = new Batch();
            batch.remove(Keys.meta(Keys.PLACE));
            store.write(batch);
            store.sync();
        }
    }

    /** Writes all files. The store must be closed. */
    void write(byte @Nullable [] logins) throws IOException {
        copyAll(VolumeStore.PREFIX, "ditto_store/");
        copyAll(VolumeBlobs.PREFIX, "ditto_attachments/");
        writeSealed("ditto_auth/", "device_key", keys.deviceKey.privateDer());
        writeSealed("ditto_auth/", "device_key.pub", keys.deviceKey.publicDer());
        if (logins != null) {
            writeSealed("ditto_auth/", "logins", logins);
        }
        if (metadataJson != null) {
            writeSealed("ditto_system_info/", "small_peer_info.json", metadataJson.getBytes(UTF_8));
        }
        String format = FORMAT;
        if (keys.cipher.encrypts()) {
            format += ", encrypted";
            for (String name : KeyCopies.FILES) {
                writeWhole(name, keys.wrappedKey);
            }
        }
        writeWhole("ibid_format", (format + "\n" + identity.databaseId() + "\n").getBytes(UTF_8));
    }

    private void copyAll(String prefix, String folder) throws IOException {
        for (String name : volume.names(prefix)) {
            try (VolumeFile file = volume.open(prefix + name)) {
                long position = 0;
                do {
                    int count = (int) Math.min(buffer.length, file.length() - position);
                    file.read(position, buffer, count);
                    target.append(folder + name, buffer, count);
                    position += count;
                } while (position < file.length());
            }
        }
    }

    private void writeSealed(String folder, String name, byte[] content) throws IOException {
        writeWhole(folder + name, keys.cipher.seal(SmallFile.context(name), content));
    }

    private void writeWhole(String path, byte[] content) throws IOException {
        target.append(path, content, content.length);
    }
}
