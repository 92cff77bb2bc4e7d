package io.ibid.transfer;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.csv.CsvOptions;
import io.ibid.transfer.csv.CsvSource;
import io.ibid.transfer.date.DatedSource;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.FileName;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.json.ExportArchiveSource;
import io.ibid.transfer.json.JsonOptions;
import io.ibid.transfer.json.JsonSource;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import io.ibid.transfer.message.Progress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Imports one file: detects its format, validates all of it, and only then writes. An instance is used once. */
public final class Importer {
    private static final Pattern JSON_OR_NOTHING = Pattern.compile("\\s*([{\\[]|/[/*]|$)");

    private final SealedFile content;
    private final boolean isEncrypted;
    private final FileName name;
    private final ImportOptions options;
    private final Feedback feedback;
    private final Warnings warnings = new Warnings();

    /** Where a JSON file has its records; empty for the other formats. */
    private String recordPath = "";

    /**
     * Prepares the import of a file.
     *
     * @param isEncrypted whether the database is encrypted, in which case temporary files are too
     */
    public Importer(Path path, ImportOptions options, Feedback feedback, boolean isEncrypted) {
        this(new SealedFile(path, DataCipher.NONE), FileName.of(path), options, feedback, isEncrypted);
    }

    /**
     * Prepares the import of a file that may be a temporary copy.
     *
     * @param name the name under which the user knows the file
     */
    public Importer(SealedFile content, FileName name, ImportOptions options, Feedback feedback, boolean isEncrypted) {
        this.content = content;
        this.isEncrypted = isEncrypted;
        this.name = name;
        this.options = options;
        this.feedback = feedback;
    }

    /**
     * Imports the file.
     *
     * @param database supplies the same client each time. Until the file has proved valid, it is called only to read
     *     the database's limits
     * @return a sentence that reports the result
     * @throws CommandFailure naming the line that was rejected, and how much was imported before it
     */
    public String run(Supplier<? extends DatabaseClient> database) {
        long startedNs = System.nanoTime();
        try (InputFile file = InputFile.open(content, isEncrypted, name, options.text(), warnings)) {
            EntrySource source = validateFor(database, file);
            BatchWriter writer =
                    new BatchWriter(database.get(), file, options.conflict(), new RecordIds(file, recordPath));
            try (writer;
                    Progress progress = watch(file, "importing", writer::processed)) {
                source.read(writer::add);
                writer.finish();
            } catch (CommandFailure | IbidException failure) {
                throw CommandFailure.failure(failure.getMessage() + "\n" + writer.describeKept());
            }
            return summary(writer, (System.nanoTime() - startedNs) / 1_000_000);
        }
    }

    /**
     * Validates the file without a database. Returns the lines of a report with the detected format and the first
     * documents.
     */
    public List<String> dryRun() {
        try (InputFile file = InputFile.open(content, isEncrypted, name, options.text(), warnings)) {
            Validation validation = new Validation(file, warnings, Optional::empty);
            EntrySource source = validate(file, () -> detect(file), validation, warnings);
            List<String> lines = new ArrayList<>();
            lines.add("format: " + source.describe());
            lines.add("encoding: " + file.describeEncoding());
            lines.addAll(validation.preview());
            lines.add("would import " + Count.of(validation.documents(), "document") + "; nothing was written");
            return lines.stream().map(Printable::line).toList();
        }
    }

    /** A bad file must not create a database, so the schema is read only after a first validation. */
    private EntrySource validateFor(Supplier<? extends DatabaseClient> database, InputFile file) {
        Supplier<Validation> validation = () -> new Validation(file, warnings, () -> Optional.of(database.get()));
        EntrySource source = validate(file, () -> detect(file), validation.get(), warnings);
        String collection = options.collection();
        if (!(source instanceof TypedSource plain) || collection == null) {
            return source;
        }
        FieldShape definition = database.get().definitionOf(collection);
        if (definition == null) {
            return source;
        }
        TypedSource typed = new TypedSource(plain, definition);
        Warnings misfits = new Warnings();
        validate(file, () -> new SchemaCheckedSource(typed, definition, file, misfits), validation.get(), misfits);
        return typed;
    }

    private EntrySource validate(
            InputFile file, Supplier<EntrySource> analysis, Validation validation, Warnings reported) {
        file.chargeRecordsTo(feedback.newParseBudget());
        try {
            EntrySource source;
            try (Progress progress = watch(file, "analysing", () -> 0)) {
                source = analysis.get();
            }
            try (Progress progress = watch(file, "checking", validation::documents)) {
                validation.run(source, options.conflict() == ImportOptions.Conflict.FAIL, isEncrypted);
            }
            return source;
        } catch (CommandFailure rejection) {
            throw rejection.exitCode() == CommandFailure.USAGE
                    ? rejection
                    : CommandFailure.failure(rejection.getMessage() + ". Nothing was imported.");
        } finally {
            reported.reportTo(feedback::warn);
        }
    }

    /** Shows the progress of reading the file from now on, and ends the read when the user cancels. */
    private Progress watch(InputFile file, String verb, LongSupplier documents) {
        Progress progress = feedback.beginProgress(verb);
        file.onProgress(position -> {
            progress.update(position, file.size(), documents.getAsLong());
            if (feedback.cancellation().isRequested()) {
                throw CommandFailure.failure("the import of " + file.name() + " was cancelled");
            }
        });
        return progress;
    }

    /** Detects the format from the file's content, or from its name if the content is ambiguous. */
    private EntrySource detect(InputFile file) {
        String extension = file.name().extension();
        boolean isArchive = ExportArchiveSource.recognizes(file) || extension.equals("ibid");
        boolean isNamedTable = extension.equals("csv") || extension.equals("tsv");
        boolean isJson = JsonSource.recognizes(file)
                || extension.equals("json")
                || file.name().isJsonLines()
                || (!isNamedTable && JSON_OR_NOTHING.matcher(file.sample()).lookingAt());
        if ((isArchive || isJson) && !options.csv().equals(CsvOptions.DETECT)) {
            throw CommandFailure.usage(
                    "--types is for CSV, as are --separator, --header-line and --decimal; " + file.name() + " is JSON");
        }
        if ((isArchive || !isJson) && !options.json().equals(JsonOptions.DETECT)) {
            throw CommandFailure.usage("--records and --keep-wrappers are for JSON; " + file.name()
                    + (isArchive ? " is an archive" : " is a table"));
        }
        String collection = options.collection();
        String idField = options.idField();
        if (isArchive) {
            if (idField != null) {
                throw CommandFailure.usage(
                        "--id is for JSON and CSV; " + file.name() + " is an archive, which keeps its ids");
            }
            if (!options.declarations().isEmpty() || options.attachments() != null) {
                throw CommandFailure.usage("--declare and --attachments are for JSON and CSV; " + file.name()
                        + " is an archive, which keeps its types and attachments");
            }
            if (!options.dates().isEmpty()) {
                throw CommandFailure.usage(
                        "--dates is for JSON and CSV; " + file.name() + " is an archive, which keeps its values");
            }
            return new ExportArchiveSource(file, collection, warnings);
        }
        if (collection == null) {
            throw CommandFailure.usage(
                    "missing --collection for " + file.name() + "; only an .ibid file names its own collections");
        }
        EntrySource records = isJson
                ? new JsonSource(file, collection, options.json(), warnings)
                : new CsvSource(file, collection, options.csv(), idField == null ? "_id" : idField, warnings);
        if (records instanceof JsonSource json) {
            recordPath = json.recordPath();
        }
        EntrySource source = new DatedSource(records, options.dates(), file, warnings);
        return new TypedSource(
                idField == null ? source : new IdFromField(source, idField, file, warnings), options, file, warnings);
    }

    private String summary(BatchWriter writer, long elapsedMs) {
        long skipped = writer.processed() - writer.written();
        String target =
                options.collection() == null ? Count.of(writer.collections(), "collection") : options.collection();
        return "imported " + Count.of(writer.written(), "document")
                + (writer.attachments() == 0 ? "" : " and " + Count.of(writer.attachments(), "attachment"))
                + " into " + Printable.line(target)
                + (skipped == 0 ? "" : ", " + Count.number(skipped) + " existed already")
                + " in " + Count.duration(elapsedMs)
                + " (" + Count.number(Count.rate(writer.processed(), elapsedMs)) + "/s)";
    }

    /** Gives each document of a table or JSON file the value of one of its fields as {@code _id}. The field stays. */
    private record IdFromField(EntrySource source, String field, InputFile file, Warnings warnings)
            implements EntrySource {
        @Override
        public String describe() {
            return source.describe() + ", ids from " + field;
        }

        @Override
        public void read(Consumer<Entry> consumer) {
            source.read(entry -> consumer.accept(entry instanceof Entry.Document document ? withId(document) : entry));
        }

        private Entry withId(Entry.Document document) {
            Value.Struct fields = document.content().fields();
            Value id = fields.get(field);
            if (id.equals(Value.MISSING) || id.equals(Value.NULL)) {
                List<String> names = IntStream.range(0, fields.size())
                        .filter(i -> !fields.value(i).equals(Value.NULL))
                        .mapToObj(fields::name)
                        .toList();
                throw file.failure(
                        document.line(),
                        "--id names " + Warnings.quote(field) + ", which has no value here"
                                + (names.isEmpty() ? "" : "; the fields are " + Warnings.names(names)));
            }
            if (!document.id().equals(Value.MISSING) && !document.id().equals(id)) {
                warnings.add("replaced id", () -> file.at(document.line(), "--id replaces the _id of this document"));
            }
            return new Entry.Document(
                    document.line(),
                    document.collection(),
                    TypedDocument.plain(TypedDocument.withId(fields, id)),
                    document.bytes());
        }
    }
}
