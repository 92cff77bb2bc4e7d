package io.ibid.cli.data;

import io.ibid.cli.options.DataFolder;
import io.ibid.cli.options.EncryptionKeyFile;
import io.ibid.cli.options.EncryptionOption;
import io.ibid.cli.options.FormatOption;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.Conversion;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.KeyChange;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.server.backup.RestoreStaging;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid convert}: gives the databases of a folder another store or key. */
@Command(
        name = "convert",
        description = {
            "Encrypt or decrypt a folder, rotate its key, or change its store between RocksDB and sorted files.",
            "Each database keeps its identity, its attachments and the changes that it has not delivered yet. No other process may"
                    + " have it open, and the disk needs space for a second copy of it. An interrupted conversion loses"
                    + " nothing, and can be run again."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid convert --data ./phone --to sorted-files",
            "  ./ibid convert --data ./phone --new-encryption-key data.key",
            "  ./ibid convert --data ./phone --encryption-key data.key --new-encryption-key next.key"
        })
public final class ConvertCommand implements Callable<Integer> {
    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "A data folder, or the folder of one database, such as an app's persistence directory.")
    private Path data;

    @Option(names = "--database", paramLabel = "ID", description = "Convert only this database. Default: all in DIR.")
    private @Nullable String databaseId;

    @Option(names = "--to", paramLabel = "STORE", description = "sorted-files, which ibid-lite needs, or rocksdb.")
    private @Nullable String to;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Option(
            names = "--new-encryption-key",
            paramLabel = "FILE",
            description = "Encrypt the folder with this key, or replace its --encryption-key with this one.")
    private @Nullable Path newKeyFile;

    @Option(names = "--decrypt", description = "Remove the encryption.")
    private boolean decrypts;

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        StoreKind wanted = to == null ? null : parseStore(to);
        checkOptions(wanted);
        EncryptionKey newKey = newKeyFile == null ? null : EncryptionKeyFile.read("--new-encryption-key", newKeyFile);
        List<Path> folders = folders();
        if (folders.isEmpty()) {
            throw CommandFailure.failure(
                    "there is no database " + (databaseId == null ? "" : databaseId + " ") + "in " + data);
        }
        Path unfinished = data.resolve(RestoreStaging.FOLDER);
        if (newKey != null && Files.exists(unfinished)) {
            throw CommandFailure.failure(
                    unfinished + " holds an unfinished restore, which would not get the key; complete or delete it");
        }
        for (Path folder : folders) {
            String id = DataFolder.idOf(folder);
            try {
                convert(encryption.forFolder(folder, id), wanted, newKey);
            } finally {
                FolderOwner.restore(folder, spec.commandLine().getErr());
            }
        }
        return 0;
    }

    private void checkOptions(@Nullable StoreKind wanted) {
        if (newKeyFile == null && wanted == null && !decrypts) {
            throw CommandFailure.usage("say what to change: --to STORE, --new-encryption-key FILE or --decrypt");
        }
        if (newKeyFile != null && decrypts) {
            throw CommandFailure.usage("--new-encryption-key and --decrypt cannot be used together");
        }
        if (newKeyFile != null && wanted == StoreKind.ROCKSDB) {
            throw CommandFailure.usage("--to rocksdb cannot be encrypted; an encrypted database has sorted files");
        }
    }

    private void convert(DatabaseOptions options, @Nullable StoreKind wanted, @Nullable EncryptionKey newKey) {
        String id = options.databaseId();
        if (newKey != null) {
            report(id, KeyChange.encrypt(options, newKey));
            return;
        }
        if (decrypts) {
            report(id, KeyChange.decrypt(options));
        }
        if (wanted != null) {
            report(id, Conversion.run(decrypts ? options.encryptedWith(null) : options, wanted), wanted);
        }
    }

    private static StoreKind parseStore(String to) {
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
        return DataFolder.isDatabase(folder)
                && (databaseId == null || DataFolder.checked(databaseId).equals(DataFolder.idOf(folder)));
    }

    private void report(String id, KeyChange.Outcome outcome) {
        String verb = outcome.name().toLowerCase(Locale.ROOT);
        String database = "the database " + id + " in " + data;
        String text = switch (outcome) {
            case UNCHANGED -> database + (decrypts ? " is not encrypted" : " already has the new key");
            case ROTATED -> "rotated the key of " + database + "; earlier backups still need the old key";
            case ENCRYPTED, DECRYPTED -> verb + " " + database;
        };
        print(
                text,
                Value.Struct.builder()
                        .put("database", Value.of(id))
                        .put("encryption", Value.of(verb))
                        .build());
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
        print(text, json);
    }

    private void print(String text, Value json) {
        spec.commandLine().getOut().println(format.isJson() ? Printable.json(json) : Printable.lines(text));
    }
}
