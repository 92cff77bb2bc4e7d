package io.ibid.cli.data;

import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.terminal.Console;
import io.ibid.core.error.IbidException;
import io.ibid.server.auth.RestoredCredentials;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.Manifest;
import io.ibid.server.backup.Restore;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid restore}: restores the databases of a backup, as folders that {@code serve} opens. */
@Command(
        name = "restore",
        description = {
            "Verify a backup and restore its databases into a data folder.",
            "No database appears before all have passed the integrity check, and none that exists is replaced. When devices"
                    + " reconnect, they send again what came after the backup.",
            "With --encryption-key the restored databases are encrypted, even if the backup is not."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid restore monday.backup --data /var/lib/ibid")
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "A file that backup has written.")
    private Path file;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description =
                    "The data folder, or an app's persistence directory ditto-ID; it is created if necessary. The restored files get its owner.")
    private Path data;

    @Option(
            names = "--salvage",
            description =
                    "If a database was already damaged when it was backed up, restore its intact data and list what was dropped.")
    private boolean salvage;

    @Option(
            names = "--void-credentials",
            description =
                    "Delete every API key and the generated operator key, and revoke every earlier login, so that nothing that was revoked after the backup works again.")
    private boolean voidsCredentials;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (!Files.isRegularFile(file)) {
            throw failure(Files.exists(file) ? "it is a folder, pipe or device, not a file" : "no such file");
        }
        try (BackupFile backup = BackupFile.open(file, encryption.key())) {
            if (encryption.isGiven() && !backup.isEncrypted()) {
                Console.warning(
                        spec.commandLine().getErr(),
                        file
                                + " is not encrypted, so the key does not prove its origin; the restored databases will be encrypted");
            }
            List<String> notes = Restore.run(
                    backup,
                    data,
                    salvage ? Restore.OnDamage.SALVAGE : Restore.OnDamage.REFUSE,
                    new RestoredCredentials(voidsCredentials, Instant.now().truncatedTo(ChronoUnit.MILLIS)));
            backup.manifest()
                    .databaseIds()
                    .forEach(id -> FolderOwner.give(
                            DataFolder.find(data.toString(), id).folder(),
                            ownerModel(),
                            spec.commandLine().getErr()));
            report(backup.manifest(), notes);
            return 0;
        } catch (IbidException e) {
            throw failure(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw failure(FileErrors.reason(e));
        }
    }

    /**
     * Returns the folder whose owner the restored files get. An app's persistence directory is itself new, so its
     * parent is used.
     */
    private Path ownerModel() {
        return DataFolder.isDatabase(data) ? data.resolve("..") : data;
    }

    private void report(Manifest manifest, List<String> notes) {
        PrintWriter out = spec.commandLine().getOut();
        notes.forEach(note -> out.println(Printable.lines(note)));
        out.println(
                "restored " + BackupCommand.describe(manifest) + " into " + data + ", as of " + manifest.createdAt());
        out.println(
                voidsCredentials
                        ? "Settings and the CA are those of that time: rotate the CA again if it was rotated since"
                        : "API keys, revocations, settings and the CA are those of that time: revoke again what was revoked since, or restore with --void-credentials");
    }

    private CommandFailure failure(String cause) {
        return CommandFailure.failure("cannot restore " + file + " into " + data + ": " + cause);
    }
}
