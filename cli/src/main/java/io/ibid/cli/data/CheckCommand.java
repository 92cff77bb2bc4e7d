package io.ibid.cli.data;

import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.options.S3Options;
import io.ibid.cli.terminal.Console;
import io.ibid.cluster.archive.ArchiveCheck;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.check.Finding;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.Salvage;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid check}: checks the integrity of a database's folder, and can salvage it. It also verifies an archive. */
@Command(
        name = "check",
        description = {
            "Check the integrity of a database or an archive, and report any damage.",
            "The check reads everything and changes no document. No other process may have the database open. The exit"
                    + " code is 1 if the database is damaged.",
            "With --salvage, a damaged store is rebuilt from its intact data, and the exit code is 0 if the result"
                    + " passes the check.",
            "With --archive, every object is read, and the newest state of each branch is built and checked. The check lists"
                    + " the times that can be restored, changes nothing, and may run beside the server. The exit code is 1 if"
                    + " an object is damaged or missing."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  ./ibid check --data ./phone",
            "  ./ibid check --data ./phone --salvage",
            "  ./ibid check --archive /mnt/archive"
        })
public final class CheckCommand implements Callable<Integer> {
    @Option(names = "--data", paramLabel = "DIR", description = "The data folder, or an app's persistence directory.")
    private @Nullable String data;

    @Option(
            names = "--archive",
            paramLabel = "DIR|URL",
            description =
                    "In place of a data folder, the folder or s3://BUCKET[/PREFIX] that serve --archive has written.")
    private @Nullable String archive;

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description =
                    "Where --archive builds each database for a moment. It needs room for the largest database and its base. Default: the system's temporary folder.")
    private @Nullable Path tempDir;

    @Option(
            names = "--database",
            paramLabel = "ID",
            defaultValue = DataFolder.DATABASE,
            description = "The database id, which is also its folder in DIR. Default: the only one there, or demo.")
    private String database;

    @Mixin
    private FormatOption format = new FormatOption();

    @Option(
            names = "--salvage",
            description =
                    "Recover the intact data of a damaged database, rebuild its indexes and counts, and list what was dropped."
                            + " The damaged files are kept. Needs free space of twice the store's size.")
    private boolean salvage;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Mixin
    private S3Options s3 = new S3Options();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (data != null && archive == null) {
            checkFolder(data);
        } else if (archive != null && data == null) {
            checkArchive(archive);
        } else {
            throw CommandFailure.usage("give either --data DIR or --archive DIR|URL");
        }
        return 0;
    }

    private void checkArchive(String location) {
        if (salvage || spec.commandLine().getParseResult().hasMatchedOption("--database")) {
            throw CommandFailure.usage(
                    "--salvage and --database need --data; an archive is checked as a whole, and never changed");
        }
        ArchiveCheck.Report report = verify(location);
        PrintWriter out = spec.commandLine().getOut();
        new ArchiveCheckPrinter(out, format.isJson()).print(report);
        if (!report.damages().isEmpty()) {
            throw CommandFailure.failure(
                    "the archive " + location + " is damaged: "
                            + Count.of(report.damages().size(), "fault")
                            + "; put the objects back from a copy if you have one. If a newest state is lost and its server still has the data, move the damaged object away and restart that server, which then writes a new base");
        }
        if (report.coverage().stream().allMatch(database -> database.spans().isEmpty())) {
            throw CommandFailure.failure(
                    "the archive " + location + " has no complete base, so nothing can be restored");
        }
        if (!format.isJson()) {
            out.println("the archive " + location + " has no damage");
        }
    }

    private ArchiveCheck.Report verify(String location) {
        Supplier<ObjectStore> opener = s3.opener("--archive", location, System.getenv());
        Path scratch = createScratch();
        Thread cleanup = new Thread(() -> FileTree.discard(scratch)); // Ctrl-C must leave no copy of the data behind
        Runtime.getRuntime().addShutdownHook(cleanup);
        try (RestoreProgress progress = new RestoreProgress(spec.commandLine().getErr(), Console.showsProgress())) {
            return ArchiveCheck.run(opener.get(), scratch, encryption.key(), progress);
        } catch (IbidException e) {
            throw CommandFailure.failure("cannot check the archive " + location + ": " + e.getMessage());
        } catch (IOException e) {
            throw CommandFailure.failure(
                    "cannot check the archive " + location + " in " + scratch + ": " + FileErrors.reason(e));
        } finally {
            FileTree.discard(scratch);
            Runtime.getRuntime().removeShutdownHook(cleanup);
        }
    }

    private Path createScratch() {
        Path parent = tempDir != null ? tempDir : Path.of(System.getProperty("java.io.tmpdir"));
        try {
            return Files.createTempDirectory(Files.createDirectories(parent), "ibid-check-");
        } catch (IOException e) {
            throw CommandFailure.failure("cannot create a folder in " + parent + ": " + FileErrors.reason(e)
                    + "; choose another with --temp-dir");
        }
    }

    private void checkFolder(String data) {
        s3.requireAbsent("--archive");
        if (tempDir != null) {
            throw CommandFailure.usage("--temp-dir needs --archive");
        }
        DataFolder.Found found = DataFolder.findOrOnly(data, DataFolder.named(database, spec));
        Path folder = found.folder();
        String databaseId = found.databaseId();
        if (!Files.isDirectory(folder)) {
            throw CommandFailure.failure("there is no database " + databaseId + " in " + data);
        }
        DatabaseOptions options = encryption.forFolder(folder, databaseId);
        List<Finding> findings = salvage ? salvageIfDamaged(options) : check(options);
        if (!findings.isEmpty()) {
            String remedy = salvage
                    ? "; the salvage could not repair them, restore the folder from a backup"
                    : "; run the same command with --salvage to recover the intact data";
            throw CommandFailure.failure("the database " + databaseId + " in " + data + " is damaged: "
                    + Count.of(findings.size(), "fault") + remedy);
        }
        if (!format.isJson()) {
            spec.commandLine().getOut().println("the database " + databaseId + " in " + data + " is whole");
        }
    }

    private List<Finding> check(DatabaseOptions options) {
        List<Finding> findings = Inspection.run(options);
        for (Finding finding : findings) {
            print(
                    finding.toString(),
                    Value.Struct.builder()
                            .put("table", Value.of(finding.table()))
                            .put("key", Value.of(finding.key()))
                            .put("problem", Value.of(finding.problem()))
                            .build());
        }
        return findings;
    }

    /** Salvages a damaged database, and returns the faults that remain. */
    private List<Finding> salvageIfDamaged(DatabaseOptions options) {
        try {
            if (check(options).isEmpty()) {
                return List.of();
            }
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            // The salvage finds the same damage, and reports it.
        }
        Salvage.Outcome outcome = Salvage.run(options);
        for (String loss : outcome.losses()) {
            print(loss, Value.Struct.builder().put("loss", Value.of(loss)).build());
        }
        print(
                "saved " + Count.of(outcome.documents(), "document")
                        + (outcome.losses().isEmpty() ? ", dropped nothing," : "")
                        + " and rebuilt indexes and counts; the store has a new id, so remote peers will resend what it lacks\nthe"
                        + " damaged files are kept in " + outcome.kept()
                        + "; delete them once you are sure that nothing is missing",
                Value.Struct.builder()
                        .put("documents", Value.of(outcome.documents()))
                        .put("kept", Value.of(outcome.kept().toString()))
                        .build());
        return check(options);
    }

    private void print(String text, Value.Struct json) {
        spec.commandLine().getOut().println(format.isJson() ? Printable.json(json) : Printable.lines(text));
    }
}
