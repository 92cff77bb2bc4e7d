package io.ibid.peer.runtime.folder;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.KeyCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a database that belongs to a cluster. Its file {@code ibid_cluster} names the cluster and the log of
 * which the store is a copy. Only that log may change the store, so outside its cluster the folder opens read-only.
 */
public final class ReplicaFolder {
    private static final String MARKER = "ibid_cluster";
    private static final String DIVERGED = "ibid_diverged";
    static final String SET_ASIDE = "ibid_set_aside-";
    private static final String AUTH = "ditto_auth/";
    /**
     * The keys that identify a database. The private key follows the public one, because its presence means that the
     * pair is complete.
     */
    public static final List<String> KEY_FILES =
            List.of(AUTH + DeviceKeyFiles.PUBLIC_FILE, AUTH + DeviceKeyFiles.PRIVATE_FILE, CertificateAuthority.FILE);

    /** The two lines of {@code ibid_cluster}. */
    public record Marker(String clusterId, String topic) {}

    private ReplicaFolder() {}

    /** Returns the marker, or null if the folder is absent or belongs to no cluster. */
    public static @Nullable Marker marker(Path folder) {
        Path file = folder.resolve(MARKER);
        if (!Files.exists(file)) {
            return null;
        }
        try {
            List<String> lines = Files.readAllLines(file, US_ASCII);
            if (lines.size() < 2) {
                throw new IOException("it lacks the cluster's id or the topic");
            }
            return new Marker(lines.get(0), lines.get(1));
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    /** Returns whether the folder holds a store that belongs to no cluster. */
    public static boolean isStandalone(Path folder) {
        return marker(folder) == null && DatabaseDirectory.hasStore(folder) && !FormatMarker.isDeleting(folder);
    }

    /** @throws IbidException {@code cluster/unavailable} if the folder belongs to a cluster */
    public static void requireNoCluster(Path folder) {
        Marker marker = marker(folder);
        if (marker != null) {
            throw refusal(folder, marker);
        }
    }

    static IbidException refusal(Path folder, Marker marker) {
        return new IbidException(
                ErrorCode.CLUSTER_UNAVAILABLE,
                folder + " is a replica in the cluster " + marker.clusterId() + ", and only the cluster may change it;"
                        + " start it with serve --kafka and --cluster-key, or restore a backup to get a single server");
    }

    /** Keeps other servers of a cluster out of a data folder, which is created if it is absent. */
    public static DatabaseDirectory.Lock lockDataFolder(Path dataFolder) {
        return DirectoryLock.acquire(dataFolder)::closeAndDelete;
    }

    /** Generates the device key and the CA of a new database, by file name. */
    public static Value.Struct newKeyFiles(String databaseId) {
        KeyPair pair = DeviceKey.generate();
        return Value.Struct.builder()
                .put(
                        AUTH + DeviceKeyFiles.PUBLIC_FILE,
                        new Value.Binary(pair.getPublic().getEncoded()))
                .put(
                        AUTH + DeviceKeyFiles.PRIVATE_FILE,
                        new Value.Binary(pair.getPrivate().getEncoded()))
                .put(CertificateAuthority.FILE, new Value.Binary(CertificateAuthority.generate(databaseId)))
                .build();
    }

    /** Returns the peer key of a {@linkplain #prepare prepared} replica. */
    public static String peerKey(DatabaseOptions options) {
        Path auth = Objects.requireNonNull(options.directory()).resolve(AUTH);
        return DeviceKey.open(auth, DatabaseDirectory.cipherOf(options), DeviceKey.IfLost.REFUSE)
                .peerKey();
    }

    /** Returns the device key and the CA of an existing database, by file name. Creates those that it lacks. */
    public static Value.Struct keyFiles(Path folder, String databaseId, DataCipher cipher) {
        DeviceKey.open(folder.resolve(AUTH), cipher, DeviceKey.IfLost.REFUSE);
        CertificateAuthority.open(folder, databaseId, cipher);
        Value.Struct.Builder files = Value.Struct.builder();
        for (String name : KEY_FILES) {
            try {
                files.put(name, new Value.Binary(SealedFile.readWhole(cipher, folder.resolve(name))));
            } catch (IOException e) {
                throw failure("read", folder.resolve(name), e);
            }
        }
        return files.build();
    }

    /**
     * Makes an empty folder a replica, or completes and repairs the key files of one.
     *
     * @throws IbidException {@code io/already-exists} if the folder holds another store, which stays as it is
     */
    public static void prepare(DatabaseOptions options, Marker marker, Value.Struct keyFiles) {
        Path folder = Objects.requireNonNull(options.directory());
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            DataCipher cipher = DatabaseDirectory.cipherOf(options);
            Marker found = marker(folder);
            if (isStandalone(folder) || (found != null && !found.equals(marker))) {
                String owner = found == null ? "a single server" : "the Kafka topic " + found.topic();
                throw new IbidException(
                        ErrorCode.IO_ALREADY_EXISTS,
                        "the cluster already has a database " + options.databaseId() + ", and " + folder
                                + " holds another one, which belongs to " + owner + "; move that folder away");
            }
            if (found == null) {
                mark(folder, marker);
            }
            FileTree.create(folder.resolve(AUTH));
            for (String name : KEY_FILES) {
                writeIfChanged(folder.resolve(name), ((Value.Binary) keyFiles.get(name)).bytes(), cipher);
            }
        }
    }

    /** Marks a folder whose store is, or will be, a copy of the log. */
    public static void mark(Path folder, Marker marker) {
        writeIfChanged(
                folder.resolve(MARKER),
                (marker.clusterId() + "\n" + marker.topic() + "\n").getBytes(US_ASCII),
                DataCipher.NONE);
    }

    /** Returns why the store was found to have writes that its log has lost; null if it has not diverged. */
    public static @Nullable String divergence(Path folder, DataCipher cipher) {
        Path file = folder.resolve(DIVERGED);
        try {
            return Files.exists(file) ? new String(SealedFile.readWhole(cipher, file), UTF_8).strip() : null;
        } catch (BrokenSealException e) {
            return "the log has lost records, and the details in " + file + " are damaged";
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    /** Records that the store has diverged. The record stays until the store is {@linkplain #setAside set aside}. */
    public static void recordDivergence(Path folder, String reason, DataCipher cipher) {
        writeIfChanged(folder.resolve(DIVERGED), (reason + "\n").getBytes(UTF_8), cipher);
    }

    /** Stages the record of a divergence, if there is one, under another cipher. */
    static void stageDivergence(Path folder, FolderUpdate update, DataCipher from, DataCipher to) throws IOException {
        String reason = divergence(folder, from);
        if (reason != null) {
            SealedFile.writeWhole(to, update.stage(DIVERGED), (reason + "\n").getBytes(UTF_8));
        }
    }

    /**
     * Moves the store and the attachments of a closed replica into a data folder inside its own, and leaves an empty
     * replica of another log. The marker changes last, so a second call completes an interrupted one.
     *
     * @return that data folder, in which the old replica opens for reading
     */
    public static Path setAside(DatabaseOptions options, Marker next, Value.Struct keyFiles) {
        Path folder = Objects.requireNonNull(options.directory());
        String databaseId = options.databaseId();
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            Marker old = Objects.requireNonNull(marker(folder));
            Path data =
                    folder.resolve(SET_ASIDE + old.topic().substring(old.topic().lastIndexOf('-') + 1));
            Path kept = data.resolve(databaseId);
            FileTree.create(kept);
            for (String name : List.of(KeyCopies.FILES.getFirst(), KeyCopies.FILES.getLast(), FormatMarker.FILE)) {
                if (!DatabaseDirectory.hasStore(kept) && Files.exists(folder.resolve(name))) {
                    DurableFile.write(kept.resolve(name), Files.readAllBytes(folder.resolve(name)), true);
                }
            }
            prepare(options.in(kept), old, keyFiles);
            for (String name : List.of("ditto_attachments", "ditto_store", DIVERGED)) {
                if (Files.exists(folder.resolve(name))) {
                    DurableFile.move(folder.resolve(name), kept.resolve(name));
                }
            }
            DurableDirectory.sync(folder);
            mark(folder, next);
            return data;
        } catch (IOException e) {
            throw failure("set aside the store in", folder, e);
        }
    }

    /**
     * Deletes the replica of a dropped database. The marker is deleted last, so that the next start completes an
     * interrupted deletion.
     */
    public static void delete(Path folder, String databaseId) {
        DatabaseDeletion.delete(folder, databaseId);
        try {
            FileOperations.delete(folder.resolve(MARKER));
            DurableDirectory.sync(folder);
        } catch (IOException e) {
            throw failure("delete", folder.resolve(MARKER), e);
        }
        // The folder stays if it has other files, or is a mount point.
        FileOperations.tryDelete(folder);
    }

    private static void writeIfChanged(Path file, byte[] content, DataCipher cipher) {
        try {
            if (!holds(file, content, cipher)) {
                SealedFile.writeWhole(cipher, file, content);
            }
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    private static boolean holds(Path file, byte[] content, DataCipher cipher) throws IOException {
        try {
            return Arrays.equals(SealedFile.readWhole(cipher, file), content);
        } catch (NoSuchFileException | BrokenSealException e) {
            return false;
        }
    }

    private static IbidException failure(String operation, Path file, IOException cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND, "Cannot " + operation + " " + file + ": " + cause.getMessage(), cause);
    }
}
