package io.ibid.cli.options;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.client.HttpStatementClient;
import io.ibid.cli.client.LocalStatementClient;
import io.ibid.cli.client.StatementClient;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which database a command works on: a folder of this machine, or a server or peer with an HTTP port. */
public final class DatabaseChoice {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "A local data folder, or an app's persistence directory. No other process may have the database open.")
    private @Nullable String data;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Mixin
    private ServerChoice server = new ServerChoice();

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database id. Default: the server's, or the only one in DIR, or demo.")
    private @Nullable String database;

    /**
     * Opens the database that the options name, and creates it if the folder has none. The caller closes the client.
     */
    public StatementClient open() {
        return open(Value.Struct.EMPTY);
    }

    /** @param parameters the system parameters with which a folder is opened */
    StatementClient open(Value.Struct parameters) {
        DataFolder.Found found = find();
        return found == null
                ? http()
                : new LocalStatementClient(OpenDatabase.open(
                        encryption.forFolder(found.folder(), found.databaseId()).withParameters(parameters)));
    }

    /** Checks the options now, and opens the database when it is first needed. */
    Deferred openLater(Value.Struct parameters) {
        folder();
        return new Deferred(parameters);
    }

    /** A database that is not opened, and so not created, unless it is needed. */
    public final class Deferred implements Supplier<StatementClient>, AutoCloseable {
        private final Value.Struct parameters;
        private @Nullable StatementClient client;

        private Deferred(Value.Struct parameters) {
            this.parameters = parameters;
        }

        @Override
        public StatementClient get() {
            if (client == null) {
                client = open(parameters);
            }
            return client;
        }

        @Override
        public void close() {
            if (client != null) {
                client.close();
            }
        }
    }

    /** Opens the database that the options name. A folder without this database is an error. */
    public StatementClient openExisting() {
        Path folder = folder();
        if (folder != null && !Files.isDirectory(folder)) {
            throw CommandFailure.failure("there is no database " + folder.getFileName() + " in " + folder.getParent());
        }
        return open();
    }

    /** Connects to the server or peer at the URL. Naming a folder instead is an error. */
    public StatementClient openServed() {
        if (data == null ? !server.hasUrl() : !server.hasUrlOption()) {
            throw CommandFailure.usage("this command needs a running server or peer; pass --url URL");
        }
        return open();
    }

    /** Returns the size of the folder's files in bytes, or a negative number if the options name a URL. */
    public long diskBytes() {
        Path folder = folder();
        if (folder == null) {
            return -1;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException unreadable) {
            throw CommandFailure.failure("cannot read " + folder + ": " + unreadable);
        }
    }

    /** Returns the folder of the database, or null if the options name a URL. */
    @Nullable
    Path folder() {
        DataFolder.Found found = find();
        return found == null ? null : found.folder();
    }

    private DataFolder.@Nullable Found find() {
        if (data == null && !server.hasUrl()) {
            throw CommandFailure.usage("name a database with --data DIR or with --url URL");
        }
        if (data == null) {
            if (encryption.isGiven()) {
                throw CommandFailure.usage(
                        "--encryption-key can only be used with --data DIR; a server has its key already");
            }
            return null;
        }
        if (server.hasUrlOption()) {
            throw CommandFailure.usage("--data and --url cannot be used together");
        }
        server.requireNoClientOptions();
        return DataFolder.findOrOnly(data, database);
    }

    public boolean isEncrypted() {
        return encryption.isGiven();
    }

    /**
     * Returns a client for the routes of the server or peer at the URL, or null if the options name a folder. The
     * caller closes it.
     */
    @Nullable
    public ApiClient api() {
        return folder() == null ? server.connect(database) : null;
    }

    private StatementClient http() {
        return new HttpStatementClient(server.connect(database));
    }
}
