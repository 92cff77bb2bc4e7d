package io.ibid.transfer;

import static io.ibid.core.query.schema.DeclaredSchema.UNDECLARED;
import static io.ibid.transfer.file.TransferThreshold.EXPORT_REMEMBERED_ATTACHMENTS;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.AccessRules;
import io.ibid.server.transfer.DeclaredLists;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.csv.CsvDocumentWriter;
import io.ibid.transfer.csv.CsvDocumentWriter.Destination;
import io.ibid.transfer.file.DocumentWriter;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.json.ExportArchiveWriter;
import io.ibid.transfer.json.JsonDocumentWriter;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Exports a collection or a database. Each collection is read from one snapshot, unless {@link DocumentQuery} must read
 * it in pages. An instance is used once.
 */
public final class Exporter {
    private final DatabaseClient client;
    private final @Nullable String collection;
    private final String where;
    private final Feedback feedback;
    private final Progress progress;
    private final Warnings warnings = new Warnings();
    private final long startedNs = System.nanoTime();
    private long total;
    private long documents;
    private long attachments;

    /**
     * Prepares an export.
     *
     * @param collection null for the whole database
     * @param where only documents that meet this condition are exported; blank for all
     */
    public Exporter(DatabaseClient client, @Nullable String collection, String where, Feedback feedback) {
        this.client = client;
        this.collection = collection;
        this.where = where;
        this.feedback = feedback;
        this.progress = feedback.beginProgress("exporting");
    }

    /** Writes to a stream. */
    public void write(PrintWriter out, boolean isTerminal, ExportFormat format) {
        try (progress) {
            export(out, isTerminal ? Destination.TERMINAL : Destination.STREAM, null, format);
        } catch (IOException failed) {
            throw CommandFailure.failure("cannot complete the export: " + FileErrors.reason(failed));
        }
        out.flush();
        warnings.reportTo(feedback::warn);
    }

    /**
     * Writes a file.
     *
     * @param replaces whether an existing file is replaced; otherwise it is an error
     * @return a sentence that reports the result
     */
    public String write(Path path, ExportFormat format, boolean replaces) {
        try (progress;
                OutputFile file = new OutputFile(path, replaces)) {
            export(file.writer(), file.destination(), file.folder(), format);
            file.commit();
        } catch (IOException unwritable) {
            throw CommandFailure.failure("cannot write " + path + ": " + FileErrors.reason(unwritable));
        }
        warnings.reportTo(feedback::warn);
        return "exported " + Count.of(documents, "document")
                + (attachments == 0 ? "" : " and " + Count.of(attachments, "attachment")) + " to " + path + " in "
                + Count.duration((System.nanoTime() - startedNs) / 1_000_000);
    }

    /**
     * Writes the documents in a format.
     *
     * @param folder the folder for temporary files; null for the system's
     */
    private void export(Writer out, Destination destination, @Nullable Path folder, ExportFormat format)
            throws IOException {
        if (format == ExportFormat.IBID) {
            writeArchive(out);
            return;
        }
        if (collection == null) {
            throw CommandFailure.usage(
                    "only an archive holds a whole database; name a file that ends with .ibid, or add --collection");
        }
        Path scratch = folder == null ? Path.of(System.getProperty("java.io.tmpdir")) : folder;
        countForProgress(List.of(collection));
        FieldShape definition = client.definitionOf(collection);
        try (DocumentWriter writer = switch (format) {
                    case CSV, TSV ->
                        new CsvDocumentWriter(
                                out,
                                format == ExportFormat.CSV ? ',' : '\t',
                                destination,
                                scratch,
                                client.isEncrypted(),
                                warnings);
                    default -> new JsonDocumentWriter(out, format == ExportFormat.JSON);
                };
                DocumentQuery query = new DocumentQuery(
                        client, reference(collection), conditionFor(collection), feedback.cancellation())) {
            if (!query.hasTypes()) {
                warnings.add(
                        "the server is too old to report field types; counters, binary values and attachments are written as plain values");
            }
            for (TypedDocument document = query.next(); document != null; document = query.next()) {
                document.types().forEach(this::warnOfLoss);
                add(writer, TypedDocument.plain(DeclaredLists.asArrays(document.fields(), definition)));
            }
            requireCollection();
            writer.finish();
        }
    }

    private String conditionFor(String name) {
        return where.isBlank() ? where : DeclaredLists.condition(reference(name), where, client.definitionOf(name));
    }

    private void warnOfLoss(TypedDocument.TypedPath field) {
        String loss = switch (field.type()) {
            case COUNTER, PN_COUNTER -> "is a counter, and is written as a plain number";
            case REGISTER -> "is a register, and is written as a plain object, which an import reads as a map";
            case MAP -> "is a map, and is written as a plain object, which an import reads as an attachment token";
            case LIST -> "is a list, and is written as a plain array";
            case BINARY -> "is binary, and is written as a Base64 text";
            case ATTACHMENT -> "is an attachment, and is written without its content";
        };
        warnings.add("the field " + field.name() + " " + loss + "; an export to a file named *.ibid keeps it");
    }

    private void writeArchive(Writer out) throws IOException {
        List<Value.Struct> indexes = rows("SELECT * FROM system:indexes", Value.Struct.EMPTY);
        List<String> collections = collection == null ? allCollections(indexes) : List.of(collection);
        countForProgress(collections);
        ExportArchiveWriter archive = new ExportArchiveWriter(out, collections);
        for (String name : collections) {
            archive.beginCollection(name);
            for (Value.Struct index : indexes) {
                if (text(index, "collection").equals(name)) {
                    archive.addIndex(text(index, "_id").substring(name.length() + 1), index);
                }
            }
            writeDocuments(archive, name);
        }
        requireCollection();
        archive.finish();
    }

    /**
     * Returns the collections of an archive. A collection may have an index before it has a document. The diagnostics
     * of devices are not exported.
     */
    private List<String> allCollections(List<Value.Struct> indexes) {
        SortedSet<String> names = new TreeSet<>();
        rows("SELECT name FROM system:collections", Value.Struct.EMPTY).forEach(row -> names.add(text(row, "name")));
        indexes.forEach(index -> names.add(text(index, "collection")));
        names.removeAll(AccessRules.collections().keySet());
        return List.copyOf(names);
    }

    private void writeDocuments(ExportArchiveWriter archive, String name) throws IOException {
        Set<AttachmentId> written =
                new HashSet<>(); // for each collection, because one can be imported without the others
        String from = reference(name);
        boolean hasMergeStates = DocumentQuery.knowsMergeStates(client, from);
        try (DocumentQuery query =
                new DocumentQuery(client, from, conditionFor(name), feedback.cancellation(), hasMergeStates)) {
            if (!query.hasTypes()) {
                throw CommandFailure.failure(
                        "the server is too old to report field types; update it, or export its folder with --data");
            }
            for (TypedDocument document = query.next(); document != null; document = query.next()) {
                for (AttachmentId id : document.attachments()) {
                    if (EXPORT_REMEMBERED_ATTACHMENTS.isExceededBy(written.size())) {
                        written.clear();
                    }
                    if (written.add(id)) {
                        writeAttachment(archive, id, name, document);
                    }
                }
                add(archive, document);
            }
        }
    }

    private void writeAttachment(ExportArchiveWriter archive, AttachmentId id, String name, TypedDocument document)
            throws IOException {
        DatabaseClient.Content content = client.openAttachment(id);
        if (content == null) {
            warnings.add(
                    "absent attachment",
                    () -> "the content of the attachment " + id + " in the document "
                            + Json.write(document.fields().get("_id")) + " of " + name
                            + " was never fetched to this database; only its token is exported");
            return;
        }
        try (InputStream bytes = content.bytes()) {
            archive.addAttachment(id, content.length(), bytes);
        }
        attachments++;
    }

    private void add(DocumentWriter writer, TypedDocument document) throws IOException {
        writer.add(document);
        documents++;
        progress.update(documents, total, documents);
    }

    private void countForProgress(List<String> collections) {
        if (!progress.isShown()) {
            return;
        }
        for (String name : collections) {
            String count = "SELECT " + UNDECLARED + "COUNT(*) AS n FROM " + reference(name)
                    + (where.isBlank() ? "" : " WHERE " + conditionFor(name));
            for (Value.Struct row : rows(count, Value.Struct.EMPTY)) {
                total += row.get("n") instanceof Value.Int(long number) ? number : 0;
            }
        }
    }

    /**
     * Fails if the collection does not exist. An empty export more likely comes from a mistyped name than from an empty
     * collection, and the user would notice only when the data is needed.
     */
    private void requireCollection() {
        if (documents == 0 && collection != null && !exists(collection) && !exists("default:" + collection)) {
            throw CommandFailure.failure("there is no collection " + collection);
        }
    }

    /**
     * Returns a collection as it is written in a statement. Earlier releases stored collections whose names begin with
     * {@code system:}.
     */
    private String reference(String name) {
        boolean isSystem = name.equals(collection) && name.startsWith(Names.SYSTEM) && !exists("default:" + name);
        return isSystem ? Names.typed(name) : Names.quoted(name);
    }

    private boolean exists(String qualifiedName) {
        Value.Struct arguments =
                Value.Struct.builder().put("id", Value.of(qualifiedName)).build();
        return !rows("SELECT _id FROM system:all_collections WHERE _id = :id", arguments)
                .isEmpty();
    }

    private List<Value.Struct> rows(String statement, Value.Struct arguments) {
        List<Value.Struct> rows = new ArrayList<>();
        try (StatementResult result = client.execute(statement, arguments, feedback.cancellation())) {
            for (Value.Struct row = result.next(); row != null; row = result.next()) {
                rows.add(row);
            }
        }
        return rows;
    }

    private static String text(Value.Struct row, String name) {
        return row.get(name) instanceof Value.Text(String text) ? text : "";
    }
}
