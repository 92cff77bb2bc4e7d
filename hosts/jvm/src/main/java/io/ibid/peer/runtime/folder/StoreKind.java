package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.peer.engine.SortedEngine;
import io.ibid.peer.engine.StoreEngine;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of store that a folder can have. A folder keeps the one with which it was created, until a
 * {@link Conversion}.
 */
public enum StoreKind {
    ROCKSDB("rocksdb"),
    SORTED_FILES("sorted-files");

    /** The environment variable that chooses the store of new folders. It overrides {@link #PROPERTY}. */
    public static final String VARIABLE = "IBID_STORE";

    public static final String PROPERTY = "ibid.store";

    /** The RocksDB engine; null in a program without ibid-peer. */
    private static final @Nullable StoreEngine ROCKS_ENGINE = loadRocksEngine();

    private final String label;

    StoreKind(String label) {
        this.label = label;
    }

    private static @Nullable StoreEngine loadRocksEngine() {
        try {
            return Class.forName("io.ibid.peer.rocksdb.RocksEngine")
                    .asSubclass(StoreEngine.class)
                    .getConstructor()
                    .newInstance();
        } catch (ClassNotFoundException onlyLite) {
            return null;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot load the RocksDB engine of ibid-peer: " + e, e);
        }
    }

    /** @param source where the name comes from, for the error */
    public static StoreKind parse(String name, String source) {
        for (StoreKind kind : values()) {
            if (kind.label.equals(name)) {
                return kind;
            }
        }
        throw new IbidException(
                ErrorCode.VALIDATION,
                source + " names the unknown store \"" + name + "\": use " + ROCKSDB + " or " + SORTED_FILES);
    }

    /** Returns the store of a database's folder, which this process has locked. */
    public static StoreKind of(Path folder) {
        return FormatMarker.kind(folder);
    }

    /**
     * Returns the store of a new folder. A server gets RocksDB, and every other peer gets sorted files, which all SDKs
     * open. The user may choose otherwise, except that only sorted files can be encrypted.
     */
    static StoreKind forNewFolder(DatabaseOptions options) {
        if (options.encryptionKey() != null) {
            return SORTED_FILES;
        }
        return chosenOr(options, options.server() && ROCKSDB.isAvailable() ? ROCKSDB : SORTED_FILES);
    }

    /** Returns the user's choice for new folders, if there is one. */
    public static StoreKind chosenOr(DatabaseOptions options, StoreKind standard) {
        String variable = options.environment().getOrDefault(VARIABLE, "");
        if (!variable.isEmpty()) {
            return parse(variable, "the variable " + VARIABLE);
        }
        String property = System.getProperty(PROPERTY, "");
        return property.isEmpty() ? standard : parse(property, "the property " + PROPERTY);
    }

    /** Returns options under which a new folder gets this store. */
    public DatabaseOptions chosenIn(DatabaseOptions options) {
        Map<String, String> variables = new HashMap<>(options.environment());
        variables.put(VARIABLE, label);
        return options.under(variables);
    }

    /** Returns options under which a new folder gets this store, unless the user has chosen one. */
    public DatabaseOptions preferredIn(DatabaseOptions options) {
        return chosenOr(options, this).chosenIn(options);
    }

    boolean isAvailable() {
        return this != ROCKSDB || ROCKS_ENGINE != null;
    }

    /** @throws IbidException if this program cannot keep such a store in the folder */
    void requireUsable(Path folder, String databaseId) {
        if (this != ROCKSDB) {
            return;
        }
        if (ROCKS_ENGINE == null) {
            String remedy = FormatMarker.hasDatabase(folder)
                    ? "convert the closed folder with: ibid convert --data " + Damage.quoted(folder) + " --to "
                            + SORTED_FILES
                    : "unset " + VARIABLE + " and " + PROPERTY;
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "cannot open the database " + databaseId + " in " + folder
                            + ": its store is RocksDB, which ibid-lite" + " lacks; depend on io.ibid:ibid-peer, or "
                            + remedy);
        }
        // RocksDB gets paths in the JVM's own form of UTF-8, which differs in these characters, and does not find them.
        if (folder.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot open a database in " + folder
                            + ": the path has an emoji or another character beyond U+FFFF; choose another folder");
        }
    }

    public StoreEngine engine() {
        return engine(DataCipher.NONE);
    }

    public StoreEngine engine(DataCipher cipher) {
        if (this == ROCKSDB && cipher.encrypts()) {
            throw new AssertionError("RocksDB cannot be encrypted");
        }
        return switch (this) {
            case ROCKSDB -> Objects.requireNonNull(ROCKS_ENGINE, "RocksDB needs ibid-peer");
            case SORTED_FILES -> new SortedEngine(cipher.forStore());
        };
    }

    /** Returns the name in files, options and messages. */
    @Override
    public String toString() {
        return label;
    }
}
