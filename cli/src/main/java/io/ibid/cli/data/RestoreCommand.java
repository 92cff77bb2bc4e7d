package io.ibid.cli.data;

import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.options.S3Options;
import io.ibid.cli.terminal.Console;
import io.ibid.cluster.archive.ArchiveRestore;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.server.auth.RestoredCredentials;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.Manifest;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.RestorePoint;
import io.ibid.server.feed.RestoredFeeds;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code ./ibid restore}: restores the databases of a backup, as folders that {@code serve} opens. */
@Command(
        name = "restore",
        description = {
            "Verify a backup or an archive, and restore its databases into a data folder.",
            "No database appears before all have passed the integrity check, and none that exists is replaced. When devices"
                    + " reconnect, they send again what came after the backup.",
            "Feeds and connectors are held until you run hold release. So are logins and API keys, unless you restore"
                    + " the newest state of an archive.",
            "With --encryption-key the restored databases are encrypted, even if the backup is not."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid restore monday.backup --data /var/lib/ibid",
            "  ./ibid restore --archive /mnt/archive --until 2026-03-02T09:30:00Z --data ./before"
        })
public final class RestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", arity = "0..1", description = "A file that backup has written.")
    private @Nullable Path file;

    @Option(
            names = "--archive",
            paramLabel = "DIR|URL",
            description = "In place of a file, the folder or s3://BUCKET[/PREFIX] that serve --archive has written.")
    private @Nullable String archive;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "Restore the archive's state of this time, in ISO 8601 with a zone, such as 2026-03-02T09:30:00Z. Default: the newest state.")
    private @Nullable Instant until;

    @Option(
            names = "--commit",
            paramLabel = "N",
            description =
                    "Restore the archive's state after this commit. The other databases get the state of that commit's time.")
    private @Nullable Long commit;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description =
                    "The database whose commit --commit names. Default: the main database. Of a cluster's archive, only this database is restored.")
    private @Nullable String database;

    @Option(
            names = {"--branch", "--timeline"},
            paramLabel = "ID",
            description =
                    "The branch to restore, if the archive has several. Without it, the restore lists them. Repeatable for the databases of a cluster.")
    private List<String> branches = new ArrayList<>();

    @Option(
            names = "--partial",
            description =
                    "If the archive is known to lack a database or its last writes, restore what it has and list what is missing.")
    private boolean acceptsPartial;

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

    @Mixin
    private S3Options s3 = new S3Options();

    @Spec
    private CommandSpec spec;

    static final class TimeConverter implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            try {
                return OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException(
                        "expected a time with a zone, such as 2026-03-02T09:30:00Z or 2026-03-02T10:30+01:00, not '"
                                + text + "'");
            }
        }
    }

    @Override
    public Integer call() {
        if ((file == null) == (archive == null)) {
            throw CommandFailure.usage("give either a backup FILE or --archive DIR|URL");
        }
        try {
            if (database != null && commit == null && !isOfCluster()) {
                throw CommandFailure.usage(
                        "--database needs --commit; a restore always has all databases, except from a cluster's archive");
            }
            if (branches.size() > 1 && !isOfCluster()) {
                throw CommandFailure.usage(
                        "give --branch once; only the databases of a cluster have branches of their own");
            }
            if (file != null) {
                restoreFile(file);
            } else if (archive != null) {
                restoreArchive(archive);
            }
            return 0;
        } catch (IbidException e) {
            throw failure(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw failure(FileErrors.reason(e));
        }
    }

    private boolean isOfCluster() {
        return archive != null
                && ArchiveRestore.isOfCluster(
                        s3.opener("--archive", archive, System.getenv()).get());
    }

    private void restoreFile(Path source) throws IOException {
        if (until != null || commit != null || !branches.isEmpty()) {
            throw CommandFailure.usage(
                    "--until, --commit and --branch need --archive, because a backup file holds one moment");
        }
        if (acceptsPartial) {
            throw CommandFailure.usage("--partial needs --archive");
        }
        s3.requireAbsent("--archive");
        if (Files.isDirectory(source)) {
            throw failure("it is a folder, not a file; to restore an archive, give it with --archive");
        }
        if (!Files.isRegularFile(source)) {
            throw failure(Files.exists(source) ? "it is a pipe or device, not a file" : "no such file");
        }
        try (BackupFile backup = BackupFile.open(source, encryption.key())) {
            warnIfPlain(backup.isEncrypted());
            List<String> notes = Restore.run(backup, data, onDamage(), amendment());
            Manifest manifest = backup.manifest();
            manifest.databaseIds().forEach(this::giveToOwner);
            report(notes, List.of(restored(BackupCommand.describe(manifest), manifest.createdAt())));
            warnOfRepetition();
        }
    }

    private void restoreArchive(String location) throws IOException {
        ArchiveRestore.Request request = new ArchiveRestore.Request(
                point(),
                database,
                branches.isEmpty() ? null : String.join(",", branches),
                encryption.key(),
                onDamage(),
                amendment(),
                acceptsPartial);
        ArchiveRestore.Result result;
        try (RestoreProgress progress = new RestoreProgress(spec.commandLine().getErr(), Console.showsProgress())) {
            result = ArchiveRestore.run(
                    s3.opener("--archive", location, System.getenv()).get(), data, request, progress);
        }
        warnIfPlain(result.wasEncrypted());
        result.ids().forEach(this::giveToOwner);
        report(
                result.notes(),
                result.databases().stream()
                        .map(each -> restored(each.id() + " at commit " + each.commit(), each.asOf()))
                        .toList());
        if (until != null || commit != null) {
            warnOfRepetition();
        }
    }

    private RestorePoint point() {
        if (until != null && commit != null) {
            throw CommandFailure.usage("give either --until or --commit");
        }
        if (commit != null && commit < 0) {
            throw CommandFailure.usage("--commit must not be negative");
        }
        if (commit != null) {
            return new RestorePoint.Commit(commit);
        }
        return until == null ? RestorePoint.NEWEST : new RestorePoint.Time(until);
    }

    private void warnOfRepetition() {
        Console.warning(
                spec.commandLine().getErr(),
                "devices that have synced a later DELETE or UPDATE will repeat it on a server that runs on this folder."
                        + " To take back a mistake, keep the present server running, and use the command undo");
    }

    private Restore.OnDamage onDamage() {
        return salvage ? Restore.OnDamage.SALVAGE : Restore.OnDamage.REFUSE;
    }

    private Restore.Amendment amendment() {
        return new Holding(new RestoredCredentials(
                voidsCredentials, mayLoseRevocations(), Instant.now().truncatedTo(ChronoUnit.MILLIS)));
    }

    /** Only the whole newest state of an archive's only branch has every revocation and removal. */
    private boolean mayLoseRevocations() {
        return file != null || until != null || commit != null || !branches.isEmpty() || acceptsPartial || salvage;
    }

    private record Holding(RestoredCredentials credentials) implements Restore.Amendment {
        @Override
        public List<String> apply(String databaseId, Path folder, DataCipher cipher, StoreCheckpoint store)
                throws IOException {
            List<String> notes = new ArrayList<>(credentials.apply(databaseId, folder, cipher, store));
            notes.addAll(RestoredFeeds.hold(databaseId, store, credentials.now()));
            return notes;
        }

        @Override
        public String name() {
            return credentials.name();
        }
    }

    private void warnIfPlain(boolean isEncrypted) {
        if (encryption.isGiven() && !isEncrypted) {
            Console.warning(
                    spec.commandLine().getErr(),
                    source()
                            + " is not encrypted, so the key does not prove its origin; the restored databases will be encrypted");
        }
    }

    private void giveToOwner(String databaseId) {
        FolderOwner.give(
                DataFolder.find(data.toString(), databaseId).folder(),
                ownerModel(),
                spec.commandLine().getErr());
    }

    private String restored(String databases, Instant asOf) {
        return "restored " + databases + " into " + data + ", as of " + asOf;
    }

    private String source() {
        return file == null ? "the archive " + archive : file.toString();
    }

    /**
     * Returns the folder whose owner the restored files get. An app's persistence directory is itself new, so its
     * parent is used.
     */
    private Path ownerModel() {
        return DataFolder.isDatabase(data) ? data.resolve("..") : data;
    }

    private void report(List<String> notes, List<String> restored) {
        PrintWriter out = spec.commandLine().getOut();
        notes.forEach(note -> out.println(Printable.lines(note)));
        restored.forEach(out::println);
        if (mayLoseRevocations()) {
            out.println("Settings and the CA are those of that time: rotate the CA again if it was rotated since");
        }
    }

    private CommandFailure failure(String cause) {
        return CommandFailure.failure("cannot restore " + source() + " into " + data + ": " + cause);
    }
}
