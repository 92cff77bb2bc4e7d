package io.ibid.cli.data;

import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.options.FormatOption;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.check.Finding;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.Salvage;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid check}: checks the integrity of a database's folder, and can salvage it. */
@Command(
        name = "check",
        description = {
            "Check the integrity of a database and report any damage.",
            "The check reads everything and changes no document. No other process may have the database open. The exit"
                    + " code is 1 if the database is damaged.",
            "With --salvage, a damaged store is rebuilt from its intact data, and the exit code is 0 if the result"
                    + " passes the check."
        },
        footerHeading = "%nExample:%n",
        footer = {"  ./ibid check --data ./phone", "  ./ibid check --data ./phone --salvage"})
public final class CheckCommand implements Callable<Integer> {
    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "The data folder, or an app's persistence directory.")
    private String data;

    @Option(
            names = "--database",
            paramLabel = "ID",
            defaultValue = DataFolder.DATABASE,
            description = "The database id, which is also its folder in DIR. Default: demo.")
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

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        DataFolder.Found found = DataFolder.findAlsoOfApp(data, DataFolder.named(database, spec));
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
        return 0;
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
