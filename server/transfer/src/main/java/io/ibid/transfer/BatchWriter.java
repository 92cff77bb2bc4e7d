package io.ibid.transfer;

import static io.ibid.core.query.schema.DeclaredSchema.UNDECLARED;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_BATCH_BYTES;
import static io.ibid.transfer.file.TransferThreshold.IMPORT_BATCH_DOCUMENTS;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.store.record.MergeState;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries of a file to a database, with the documents in batches. A batch is one transaction. With field types
 * it is one transaction for each set of type declarations, because declarations belong to the statement. Closing the
 * writer withdraws the attachments whose documents were not written.
 */
final class BatchWriter implements AutoCloseable {
    /**
     * Matches the position at the end of a database's error message. It is removed, because the user has never seen the
     * statement.
     */
    private static final Pattern PLACE = Pattern.compile("(?s) \\(line \\d+, column \\d+\\).*");

    /** An exported total includes the increments that devices still hold, which a start value would count again. */
    private static final String AS_TOTALS = "/*+ {\"#undeclared\": true, \"#restart_counters\": true} */ ";

    private final DatabaseClient client;
    private final InputFile file;
    private final ImportOptions.Conflict conflict;
    private final RecordIds recordIds;
    private final Map<Target, List<Entry.Document>> batch = new LinkedHashMap<>();
    private final Set<Value> batchIds = new HashSet<>();
    private final Set<String> collections = new HashSet<>();
    /** The attachments whose documents are not written yet, oldest first. */
    private final Deque<HeldBlob> held = new ArrayDeque<>();

    /** How many of the held attachments precede a document of the current batch. */
    private int heldForBatch;

    /** Null until the first document with a merge state. */
    private @Nullable Boolean takesMergeStates;

    private int batchDocuments;
    private long batchBytes;
    private long processed;
    private long written;
    private long attachments;

    private record Target(String collection, String declarations) {}

    BatchWriter(DatabaseClient client, InputFile file, ImportOptions.Conflict conflict, RecordIds recordIds) {
        this.recordIds = recordIds;
        this.client = client;
        this.file = file;
        this.conflict = conflict;
    }

    void add(Entry entry) {
        switch (entry) {
            case Entry.Document document -> add(document.id().equals(Value.MISSING) ? withId(document) : document);
            case Entry.Index index -> createIndex(index);
            case Entry.Attachment attachment -> add(attachment);
        }
    }

    private Entry.Document withId(Entry.Document document) {
        Value id = recordIds.next(document.line());
        TypedDocument content = document.content();
        return new Entry.Document(
                document.line(),
                document.collection(),
                new TypedDocument(TypedDocument.withId(content.fields(), id), content.types()),
                document.bytes());
    }

    private void add(Entry.Attachment attachment) {
        // A blob that no document refers to is deleted after a while, so the documents of earlier attachments must be
        // written soon.
        if (IMPORT_BATCH_BYTES.isExceededBy(batchBytes + attachment.length())) {
            flush();
        }
        HeldBlob content = client.addAttachment(attachment.content());
        if (content != null && IMPORT_BATCH_DOCUMENTS.isReachedBy(held.size() - heldForBatch)) {
            content.close(); // too many attachments are waiting for their documents to hold them all
        } else if (content != null) {
            held.add(content);
        }
        attachments++;
        batchBytes += attachment.length();
    }

    private void add(Entry.Document document) {
        // One statement may contain each id only once. A repeated id goes into the next statement, where it conflicts
        // like any existing document.
        if (IMPORT_BATCH_DOCUMENTS.isReachedBy(batchDocuments)
                || IMPORT_BATCH_BYTES.isExceededBy(batchBytes + document.bytes())
                || batchIds.contains(document.id())) {
            flush();
        }
        batch.computeIfAbsent(
                        new Target(document.collection(), document.content().declarations()),
                        target -> new ArrayList<>())
                .add(document);
        batchIds.add(document.id());
        batchDocuments++;
        heldForBatch = held.size();
        batchBytes += document.bytes();
    }

    /** Writes the last batch, and keeps the attachments that no document has followed. */
    void finish() {
        heldForBatch = held.size();
        flush();
    }

    /** Writes the current batch. */
    private void flush() {
        for (Target target : List.copyOf(batch.keySet())) {
            insert(target, Objects.requireNonNull(batch.get(target)));
            batch.remove(target);
        }
        for (; heldForBatch > 0; heldForBatch--) {
            held.remove().close();
        }
        batchIds.clear();
        batchDocuments = 0;
        batchBytes = 0;
    }

    private void insert(Target target, List<Entry.Document> documents) {
        String name = Names.quoted(target.collection());
        String into = target.declarations().isEmpty() ? name : "COLLECTION " + name + " " + target.declarations();
        List<Value> values =
                documents.stream().map(document -> inserted(document, name)).toList();
        Value.Struct arguments =
                Value.Struct.builder().put("documents", new Value.Array(values)).build();
        try (StatementResult result = client.execute(
                AS_TOTALS + "INSERT INTO " + into + " DOCUMENTS (:documents)" + conflict.clause(), arguments)) {
            processed += documents.size();
            written += result.mutatedIds().size();
            collections.add(target.collection());
        } catch (IbidException | CommandFailure rejected) {
            throw explain(PLACE.matcher(String.valueOf(rejected.getMessage())).replaceFirst(""), documents);
        }
    }

    private Value inserted(Entry.Document document, String collection) {
        Value.Struct fields = document.content().fields();
        Value state = document.content().mergeState();
        if (state.equals(Value.MISSING)) {
            return fields;
        }
        if (takesMergeStates == null) {
            takesMergeStates = DocumentQuery.knowsMergeStates(client, collection);
        }
        return takesMergeStates ? TypedDocument.with(fields, MergeState.FIELD, state) : fields;
    }

    private CommandFailure explain(String problem, List<Entry.Document> documents) {
        for (Entry.Document document : documents) {
            String id = Json.write(document.id());
            if (problem.contains("Identifier conflict on document " + id + ": ")) {
                return file.failure(
                        document.line(),
                        "the id " + id + " exists already in " + document.collection()
                                + "; --on-conflict nothing keeps the stored document, --on-conflict update writes over it");
            }
        }
        return CommandFailure.failure(file.name() + ", the " + Count.of(documents.size(), "document") + " from line "
                + documents.getFirst().line() + " on: " + problem);
    }

    private void createIndex(Entry.Index index) {
        StringBuilder statement =
                new StringBuilder(index.isFulltext() ? "CREATE FULLTEXT" : "CREATE").append(" INDEX IF NOT EXISTS ");
        Notation.name(statement, index.name());
        client.execute(
                        UNDECLARED + statement + " ON " + Names.quoted(index.collection()) + " (" + index.keys() + ")",
                        Value.Struct.EMPTY)
                .close();
    }

    /** Withdraws the held attachments. A blob that a written document refers to stays. */
    @Override
    public void close() {
        try {
            while (!held.isEmpty()) {
                held.remove().withdraw();
            }
        } finally {
            held.forEach(HeldBlob::close);
        }
    }

    /** Describes what stays in the database if the import ends here. */
    String describeKept() {
        if (processed == 0) {
            return "Nothing was imported.";
        }
        String existed =
                processed == written ? "" : " (" + Count.number(processed - written) + " more existed already)";
        String reach = batch.isEmpty()
                ? ""
                : " Everything before line "
                        + batch.values().iterator().next().getFirst().line() + " is imported.";
        return "The database keeps the " + Count.of(written, "document") + " of the earlier batches" + existed + "."
                + reach;
    }

    /** Returns how many documents the database has accepted, or has skipped because they existed. */
    long processed() {
        return processed;
    }

    long written() {
        return written;
    }

    long attachments() {
        return attachments;
    }

    int collections() {
        return collections.size();
    }
}
