package io.ibid;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Parameters;
import io.ibid.core.value.Value;
import io.ibid.peer.app.AppDirectory;
import io.ibid.peer.platform.Descriptors;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.platform.Unloading;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.Preloading;
import io.ibid.peer.runtime.folder.DatabaseDeletion;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.KeyChange;
import io.ibid.peer.sdk.FieldPath;
import io.ibid.peer.sdk.LibraryVersions;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.Sandbox;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.link.ServerAddress;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Opens and deletes databases. */
public final class DittoFactory {

    private DittoFactory() {}

    /**
     * Opens a database, creating it if needed. Local reads and writes work at once; nothing is sent or received before
     * {@link DittoSync#start()}. Blocks while the files are read, usually for tens of milliseconds.
     *
     * @return the database, which stays open until it is closed, even if the application keeps no reference to it
     * @throws DittoException {@code store/persistence-directory-locked} if another process or instance has the
     *     directory open; {@code store/format}, {@code store/corrupt} or {@code store/backend}, naming the directory;
     *     {@code validation/invalid} for an invalid database id, server URL, private key, CA file or system parameter;
     *     a {@link DittoException.EncryptionException} if the key does not fit
     */
    public static Ditto create(DittoConfig config) {
        return new Ditto(config);
    }

    /**
     * Encrypts a closed database, or rotates its key. Does nothing if there is no such database, or if it has the new
     * key already, so an app can call this before every {@link #create}. A crash leaves the database whole, under
     * either the old key or the new one.
     *
     * <p>The call blocks while it copies the database, and needs free space for that copy.
     *
     * @param config has the present key, or none if the database is not encrypted
     * @throws DittoException as {@link #create}
     */
    public static void changeEncryptionKey(DittoConfig config, DittoEncryptionKey newKey) {
        LibraryVersions.requireSlf4j();
        Objects.requireNonNull(config, "config");
        Objects.requireNonNull(newKey, "newKey");
        try {
            MainThread.runOff(() -> KeyChange.encrypt(options(config), newKey.key()));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /**
     * Deletes the local database that {@link #create} would open: its documents, attachments, logs, logins and device key. It needs no encryption key and no free space, and also deletes a
     * database that cannot be read. Other peers keep their copies. Files of the application in the same directory
     * stay; an empty directory is removed. Does nothing if there is no such database. If a crash interrupts the
     * deletion, the next open or deletion completes it.
     *
     * @throws DittoException {@code sync/undelivered} if the database has work that its server lacks,
     *     {@code store/persistence-directory-locked} while the database is open,
     *     {@code store/backend} if the directory holds another database or cannot be changed, {@code store/format} if
     *     it holds the store of another SDK
     */
    public static void deleteStore(DittoConfig config) {
        delete(
                config,
                (directory, options) ->
                        DatabaseDeletion.deleteIfDelivered(directory, options.databaseId(), options.encryptionKey()));
    }

    /** Works like {@link #deleteStore(DittoConfig)}, but also deletes a database with undelivered work, which is then lost. */
    public static void discardStore(DittoConfig config) {
        delete(config, (directory, options) -> DatabaseDeletion.delete(directory, options.databaseId()));
    }

    private static void delete(DittoConfig config, BiConsumer<Path, DatabaseOptions> deletion) {
        LibraryVersions.requireSlf4j();
        Objects.requireNonNull(config, "config");
        try {
            DatabaseOptions options = options(config);
            MainThread.runOff(() -> deletion.accept(Objects.requireNonNull(options.directory()), options));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** {@link #deleteStore(DittoConfig)} in the default directory. */
    public static void deleteStore(String databaseId) {
        deleteStore(new DittoConfig.Builder(databaseId).build());
    }

    /** {@link #deleteStore(DittoConfig)} in this directory; null means the default. */
    public static void deleteStore(String databaseId, @Nullable String persistenceDirectory) {
        deleteStore(new DittoConfig.Builder(databaseId)
                .persistenceDirectory(persistenceDirectory)
                .build());
    }

    /** {@link #deleteStore(DittoConfig)} in this directory; null means the default. */
    public static void deleteStore(String databaseId, @Nullable File persistenceDirectory) {
        deleteStore(new DittoConfig.Builder(databaseId)
                .persistenceDirectory(persistenceDirectory)
                .build());
    }

    /** {@link #deleteStore(DittoConfig)} in this directory; null means the default. */
    public static void deleteStore(String databaseId, @Nullable Path persistenceDirectory) {
        deleteStore(new DittoConfig.Builder(databaseId)
                .persistenceDirectory(persistenceDirectory)
                .build());
    }

    static OpenDatabase open(DittoConfig config) {
        LibraryVersions.requireSlf4j();
        Preloading.startForOpening();
        try {
            return MainThread.callOff(() -> openHere(config));
        } catch (RuntimeException e) {
            Unloading.prepare();
            throw e;
        }
    }

    private static OpenDatabase openHere(DittoConfig config) {
        try {
            Descriptors.requireSpare("open the database " + config.getDatabaseId());
            if (config.getConnect() instanceof DittoConfig.Connect.Server(String url)) {
                ServerAddress.parse(url); // rejects an invalid URL before anything is open
            }
            SharedKey sharedKey =
                    config.getConnect() instanceof DittoConfig.Connect.SmallPeersOnly(String key) && key != null
                            ? SharedKey.parse(key)
                            : null;
            Path caFile = config.getServerCaFile();
            TrustedCertificates trust = caFile == null ? null : TrustedCertificates.read(caFile);
            Value.Struct parameters = systemParameters(config);
            // This also rejects an invalid parameter, before the directory is created.
            List<String> warnings = Parameters.warnings(parameters);
            DittoLogger.opening();
            warnings.forEach(warning -> SdkLog.LOG.warn("System parameters of the configuration: {}", warning));
            OpenDatabase database =
                    OpenDatabase.openDevice(options(config).sharing(sharedKey).withParameters(parameters));
            if (trust != null) {
                database.sync().trustServers(trust);
            }
            return database;
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    private static Value.Struct systemParameters(DittoConfig config) {
        Value.Struct.Builder values = Value.Struct.builder();
        config.getSystemParameters().forEach((name, value) -> {
            try {
                values.put(name, PlainValues.unmapped(value, FieldPath.ROOT));
            } catch (IbidException e) {
                throw new IbidException(
                        ErrorCode.VALIDATION, "The system parameter " + name + " cannot be set: " + e.getMessage(), e);
            }
        });
        return values.build();
    }

    /** Returns the options of a peer with the configuration's database id and absolute directory. */
    private static DatabaseOptions options(DittoConfig config) {
        Path directory = AppDirectory.resolve(
                Host.current().rootDirectory(), config.getDatabaseId(), config.getPersistenceDirectory());
        DittoEncryptionKey key = config.getEncryptionKey();
        return DatabaseOptions.peer(Sandbox.of(directory).directory(), config.getDatabaseId())
                .encryptedWith(key == null ? null : key.key());
    }
}
