package io.ibid.cli.data;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.client.BackupDownload;
import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.options.ServerChoice;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.BackupWriter;
import io.ibid.server.backup.Manifest;
import io.ibid.server.database.DatabaseCatalog;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.FileErrors;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid backup}: writes a backup under a temporary name, verifies it, and only then renames it. */
@Command(
        name = "backup",
        description = {
            "Back up a running server or peer, or the data folder of a stopped one.",
            "The backup holds one consistent moment of each database, with its attachments, keys and settings. The operator"
                    + " key backs up all databases, and an admin key its own.",
            "The file holds private keys; only its owner can read it. If the databases are encrypted, so is the file, with the same"
                    + " key. With --url, --encryption-key is optional, and verifies that the key opens the file."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid backup monday.backup --url http://127.0.0.1:4080 --api-key KEY")
public final class BackupCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The file to write.")
    private Path file;

    @Mixin
    private ServerChoice server = new ServerChoice();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "A local data folder, or an app's persistence directory. No other process may have its databases open.")
    private @Nullable String data;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "Back up only this database, as a --url that names it does.")
    private @Nullable String database;

    @Option(names = "--force", description = "Replace FILE if it exists, once the new backup is complete.")
    private boolean force;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        checkSource();
        try {
            Path target = target();
            String content = writeVerified(target);
            spec.commandLine()
                    .getOut()
                    .println("backed up " + content + " to " + file + " (" + Count.bytes(Files.size(target)) + ")");
            return 0;
        } catch (IOException e) {
            throw CommandFailure.failure("cannot write the backup " + file + ": " + FileErrors.reason(e));
        }
    }

    /** Describes a backup's contents, as in {@code demo at commit 12, shop at commit 3}. */
    static String describe(Manifest manifest) {
        return manifest.databases().stream()
                .map(database -> database.id() + " at commit " + database.commit())
                .collect(Collectors.joining(", "));
    }

    private void checkSource() {
        if (data == null && !server.hasUrl()) {
            throw CommandFailure.usage(
                    "name a running server with --url URL, or the folder of a stopped one with --data DIR");
        }
        if (data != null && server.hasUrlOption()) {
            throw CommandFailure.usage("--data and --url cannot be used together");
        }
        if (data != null) {
            server.requireNoClientOptions();
        }
    }

    /** Returns the file to create or replace, after following links. */
    private Path target() throws IOException {
        if (!Files.exists(file)) {
            return file.toAbsolutePath();
        }
        if (!Files.isRegularFile(file)) {
            throw CommandFailure.failure(
                    "cannot write the backup " + file + ": it is a folder, pipe or device, not a file");
        }
        if (!force) {
            throw CommandFailure.failure(file + " exists; add --force to replace it");
        }
        return file.toRealPath();
    }

    /** Writes and verifies the backup, and returns a description of its contents. */
    private String writeVerified(Path target) throws IOException {
        String unique = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        Path partial = target.resolveSibling(target.getFileName() + "." + unique + ".partial");
        DurableFile.createOwnerOnly(partial);
        FileOperations.discardAtExit(partial);
        try {
            try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
                write(out);
                FileOperations.fsync(partial, out.getFD());
            }
            String content = verify(partial);
            DurableFile.move(partial, target()); // the name may have been taken meanwhile
            return content;
        } finally {
            FileOperations.discard(partial);
        }
    }

    private void write(OutputStream out) throws IOException {
        if (data == null) {
            try (ApiClient api = server.connect(database)) {
                BackupDownload.run(api, database != null, encryption.key() != null, out);
            }
            return;
        }
        List<BackupSource> sources = new ArrayList<>();
        try {
            for (DataFolder.Found found : databasesIn(data)) {
                sources.add(BackupSource.ofFolder(encryption.forFolder(found.folder(), found.databaseId())));
            }
            if (database == null) {
                listReplicas(data, sources);
            }
            BackupWriter.write(sources, out);
        } finally {
            sources.forEach(BackupSource::close);
        }
    }

    /**
     * Makes each replica list the others, because the folders of a cluster's server do not record which database is the
     * main one.
     */
    private static void listReplicas(String dataFolder, List<BackupSource> sources) {
        List<BackupSource> replicas = sources.stream()
                .filter(source -> ReplicaFolder.marker(
                                DataFolder.find(dataFolder, source.databaseId()).folder())
                        != null)
                .toList();
        replicas.forEach(replica -> DatabaseCatalog.listInBackup(replica, replicas));
    }

    private List<DataFolder.Found> databasesIn(String dataFolder) {
        DataFolder.Found named = DataFolder.findAlsoOfApp(dataFolder, database);
        boolean isOne = database != null || DataFolder.isDatabase(Path.of(dataFolder));
        List<DataFolder.Found> databases = isOne ? List.of(named) : DataFolder.listIn(dataFolder);
        if (databases.isEmpty()
                || !DatabaseDirectory.hasStore(databases.getFirst().folder())) {
            throw CommandFailure.failure(
                    "there is no database " + (database == null ? "" : database + " ") + "in " + dataFolder);
        }
        return databases;
    }

    private String verify(Path partial) throws IOException {
        try (BackupFile backup = BackupFile.open(partial, encryption.key())) {
            return describe(backup.manifest()) + (backup.isEncrypted() ? ", encrypted," : "");
        } catch (IbidException e) {
            if (e.code() == ErrorCode.ENCRYPTION_KEY_REQUIRED) { // the checksum is verified by now
                return "the encrypted data";
            }
            throw CommandFailure.failure("discarded the new backup " + file + ": " + e.getMessage());
        }
    }
}
