package io.ibid.peer.runtime.folder;

import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.settings.Parameters;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.EncryptionKey;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.transport.tls.SharedKey;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a database is opened.
 *
 * @param directory the database's own directory, created when absent; null: in memory, gone at close
 * @param databaseId 1 to 64 letters, digits, {@code _} and {@code -}; a UUID is taken in lower case
 * @param profile how much memory the storage may use
 * @param server whether this peer is a server: it takes all user collections of every remote peer
 * @param workers threads for statements of virtual threads, units of remote peers and other blocking work
 * @param sharedKey what all peers have who are let in; null: peers do not prove who they are and connect on this
 *     machine only
 * @param environment variables that set system parameters, see {@link io.ibid.core.settings.Parameters}
 * @param parameters system parameters by name, which win over the environment
 * @param leadership on the leader of a replicated database, what it writes through; else null
 * @param encryptionKey that of the directory; null if it is not encrypted
 */
public record DatabaseOptions(
        @Nullable Path directory,
        String databaseId,
        Profile profile,
        boolean server,
        int workers,
        @Nullable SharedKey sharedKey,
        Map<String, String> environment,
        Value.Struct parameters,
        @Nullable Leadership leadership,
        @Nullable EncryptionKey encryptionKey) {

    public DatabaseOptions {
        databaseId = DatabaseConfigs.checkedId(databaseId);
    }

    /** A database that is not replicated. */
    public DatabaseOptions(
            @Nullable Path directory,
            String databaseId,
            Profile profile,
            boolean server,
            int workers,
            @Nullable SharedKey sharedKey,
            Map<String, String> environment,
            Value.Struct parameters) {
        this(directory, databaseId, profile, server, workers, sharedKey, environment, parameters, null, null);
    }

    /** Without a shared key and without configured parameters. */
    public DatabaseOptions(
            @Nullable Path directory,
            String databaseId,
            Profile profile,
            boolean server,
            int workers,
            Map<String, String> environment) {
        this(directory, databaseId, profile, server, workers, null, environment, Value.Struct.EMPTY);
    }

    /** A peer of an app or a command: the small profile. */
    public static DatabaseOptions peer(@Nullable Path directory, String databaseId) {
        return new DatabaseOptions(directory, databaseId, Profile.SMALL, false, 4, System.getenv());
    }

    /** A server. */
    public static DatabaseOptions server(Path directory, String databaseId) {
        return new DatabaseOptions(directory, databaseId, Profile.SERVER, true, 8, System.getenv());
    }

    /** The same with other variables than those of the process. */
    public DatabaseOptions under(Map<String, String> variables) {
        return new DatabaseOptions(
                directory,
                databaseId,
                profile,
                server,
                workers,
                sharedKey,
                variables,
                parameters,
                leadership,
                encryptionKey);
    }

    /** The same for a group of peers that know each other by a key. */
    public DatabaseOptions sharing(@Nullable SharedKey key) {
        return new DatabaseOptions(
                directory,
                databaseId,
                profile,
                server,
                workers,
                key,
                environment,
                parameters,
                leadership,
                encryptionKey);
    }

    /** The same for a directory that is, or will be, encrypted with this key. */
    public DatabaseOptions encryptedWith(@Nullable EncryptionKey key) {
        return new DatabaseOptions(
                directory, databaseId, profile, server, workers, sharedKey, environment, parameters, leadership, key);
    }

    /** The same in another directory. */
    public DatabaseOptions in(Path folder) {
        return new DatabaseOptions(
                folder,
                databaseId,
                profile,
                server,
                workers,
                sharedKey,
                environment,
                parameters,
                leadership,
                encryptionKey);
    }

    /** The same with these system parameters. */
    public DatabaseOptions withParameters(Value.Struct values) {
        return new DatabaseOptions(
                directory,
                databaseId,
                profile,
                server,
                workers,
                sharedKey,
                environment,
                values,
                leadership,
                encryptionKey);
    }

    /** The same for one term as the leader of a replicated database. */
    public DatabaseOptions leading(Leadership term) {
        return new DatabaseOptions(
                directory,
                databaseId,
                profile,
                server,
                workers,
                sharedKey,
                environment,
                parameters,
                term,
                encryptionKey);
    }

    /**
     * The same for a further database of a server, in a folder beside this one's. It has the small profile, because
     * memtables lie outside the heap and its budget, and each database has its own.
     */
    public DatabaseOptions sibling(String id) {
        String checked = peer(null, id).databaseId();
        Path folder = directory == null
                ? null
                : directory.toAbsolutePath().normalize().resolveSibling(checked);
        return new DatabaseOptions(
                folder,
                checked,
                Profile.SMALL,
                server,
                workers,
                sharedKey,
                environment,
                parameters,
                null,
                encryptionKey);
    }

    /** What the core is opened with. */
    public DatabaseConfig config(StoreIdentity identity) {
        return DatabaseConfigs.of(
                identity, new Parameters(server, environment, parameters), server, leadership != null);
    }
}
