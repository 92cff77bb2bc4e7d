package io.ibid.cli.data;

import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.FormatOption;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.Conversion;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid convert}: gives the databases of a folder another store. */
@Command(
        name = "convert",
        description = {
            "Change the store of a folder between RocksDB and sorted files.",
            "Each database keeps its identity, its attachments and the changes that it has not delivered yet. No other process may"
                    + " have it open, and the disk needs space for a second copy of its store. An interrupted conversion loses"
                    + " nothing, and can be run again."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid convert --data ./phone --to sorted-files")
public final class ConvertCommand implements Callable<Integer> {
    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "A data folder, or the folder of one database, such as an app's persistence directory.")
    private Path data;

    @Option(names = "--database", paramLabel = "ID", description = "Convert only this database. Default: all in DIR.")
    private @Nullable String databaseId;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "STORE",
            description = "sorted-files, which ibid-lite needs, or rocksdb.")
    private String to;

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        StoreKind wanted = wantedStore();
        List<Path> folders = folders();
        if (folders.isEmpty()) {
            throw CommandFailure.failure(
                    "there is no database " + (databaseId == null ? "" : databaseId + " ") + "in " + data);
        }
        for (Path folder : folders) {
            String id = DatabaseDirectory.databaseIdOf(folder);
            try {
                report(id, Conversion.run(DatabaseOptions.peer(folder, id), wanted), wanted);
            } finally {
                FolderOwner.restore(folder, spec.commandLine().getErr());
            }
        }
        return 0;
    }

    private StoreKind wantedStore() {
        try {
            return StoreKind.parse(to, "--to");
        } catch (IbidException unknown) {
            throw CommandFailure.usage(String.valueOf(unknown.getMessage()));
        }
    }

    private List<Path> folders() {
        if (!Files.isDirectory(data)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(data)) {
            return Stream.concat(Stream.of(data), entries.sorted())
                    .filter(this::isChosen)
                    .toList();
        } catch (IOException e) {
            throw CommandFailure.failure("cannot list " + data + ": " + FileErrors.reason(e));
        }
    }

    private boolean isChosen(Path folder) {
        String id = DatabaseDirectory.databaseIdOf(folder);
        return !id.isEmpty()
                && (databaseId == null
                        || DataFolder.of(data.toString(), databaseId).endsWith(id));
    }

    private void report(String id, StoreKind from, StoreKind wanted) {
        Value json = Value.Struct.builder()
                .put("database", Value.of(id))
                .put("from", Value.of(from.toString()))
                .put("to", Value.of(wanted.toString()))
                .build();
        String database = "the database " + id + " in " + data;
        String text = from == wanted
                ? database + " already has the store " + wanted
                : "converted " + database + " from " + from + " to " + wanted;
        spec.commandLine().getOut().println(format.isJson() ? Printable.json(json) : Printable.lines(text));
    }
}
