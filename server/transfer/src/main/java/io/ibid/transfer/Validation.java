package io.ibid.transfer;

import static io.ibid.transfer.file.TransferThreshold.UPLOAD_BYTES;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.BinaryForm;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.RecordLimit;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole file and rejects anything that the database would reject, so that a broken file is not imported in
 * part. An instance is used once.
 */
final class Validation {
    private static final int PREVIEW_DOCUMENTS = 5;
    private static final int PREVIEW_CHARACTERS = 500;

    private final InputFile file;
    private final Warnings warnings;
    private final Supplier<Optional<DatabaseClient>> database;
    private final List<String> preview = new ArrayList<>();
    private long documentBytesMax = RecordLimit.STANDARD_DOCUMENT_BYTES;
    private long documents;
    private long documentsWithId;
    private @Nullable Long firstLineWithoutId;
    private Entry.@Nullable Attachment largestAttachment;

    /**
     * Prepares a validation.
     *
     * @param database empty in a dry run. Until the file has proved valid, it is consulted only about an entry that
     *     exceeds the standard limits
     */
    Validation(InputFile file, Warnings warnings, Supplier<Optional<DatabaseClient>> database) {
        this.file = file;
        this.warnings = warnings;
        this.database = database;
    }

    void run(EntrySource source, boolean requiresUniqueIds, boolean isEncrypted) {
        try (DuplicateIds ids = new DuplicateIds(isEncrypted)) {
            source.read(entry -> {
                switch (entry) {
                    case Entry.Document document -> {
                        check(document);
                        if (requiresUniqueIds) {
                            ids.add(document);
                        }
                    }
                    case Entry.Attachment attachment -> check(attachment);
                    case Entry.Index index -> {}
                }
            });
            ids.requireNone(source, file);
        }
        if (largestAttachment != null) {
            checkLength(largestAttachment);
            database.get().ifPresent(client -> checkPermissions(source, client.uploaderPermissions()));
        }
        if (documents == 0) {
            warnings.add(file.name() + " holds no documents");
        } else if (firstLineWithoutId != null && documentsWithId > 0) {
            warnings.add(file.at(
                    firstLineWithoutId,
                    "this document has no _id, though others have; " + Count.of(documents - documentsWithId, "id")
                            + " will be generated"));
        }
    }

    private void check(Entry.Document document) {
        Value.Struct fields = document.content().fields();
        if (Nesting.depth(fields) > Nesting.MAX) {
            throw file.failure(document.line(), "the document is nested deeper than " + Nesting.MAX + " levels");
        }
        if (document.content().types().isEmpty() && StoreThreshold.FIELD_PATH_KEYS.isExceededBy(pathKeys(fields))) {
            throw file.failure(
                    document.line(),
                    "the document has objects nested deeper than " + StoreThreshold.FIELD_PATH_KEYS.value()
                            + " levels");
        }
        checkId(document);
        checkSize(document);
        if (documents++ < PREVIEW_DOCUMENTS) {
            preview.add(Warnings.shorten(Json.write(fields), PREVIEW_CHARACTERS));
        }
    }

    /** Returns the number of names in the longest path to a field. */
    private static int pathKeys(Value.Struct object) {
        int keys = 0;
        for (int i = 0; i < object.size(); i++) {
            keys = Math.max(keys, 1 + (object.value(i) instanceof Value.Struct inner ? pathKeys(inner) : 0));
        }
        return keys;
    }

    private void checkId(Entry.Document document) {
        if (document.id().equals(Value.MISSING)) {
            if (firstLineWithoutId == null) {
                firstLineWithoutId = document.line();
                warnOfUnusedId(document);
            }
            return;
        }
        try {
            DocumentId.of(document.id());
            documentsWithId++;
        } catch (IbidException invalid) {
            throw file.failure(
                    document.line(),
                    "the _id " + Warnings.shorten(Json.write(document.id()), 60) + " is invalid: "
                            + invalid.getMessage());
        }
    }

    /**
     * Warns of a field that looks like the id: one with a usual name, or {@code order_id} in the collection
     * {@code orders}.
     */
    private void warnOfUnusedId(Entry.Document document) {
        Value.Struct fields = document.content().fields();
        String collection = comparable(document.collection());
        List<String> idNames =
                List.of("id", collection + "id", collection.replaceFirst("s$", "") + "id", "uuid", "guid", "sku");
        IntStream.range(0, fields.size())
                .mapToObj(fields::name)
                .filter(name -> idNames.contains(comparable(name)))
                .min(Comparator.comparingInt(name -> idNames.indexOf(comparable(name))))
                .map(Warnings::quote)
                .ifPresent(name -> warnings.add(file.at(
                        document.line(),
                        name + " is not _id, so ids will be generated; --id " + name + " takes them from it")));
    }

    private static String comparable(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[\\s_-]", "");
    }

    private void checkSize(Entry.Document document) {
        // A character takes at most three bytes, so most documents need not be measured.
        if (document.bytes() * 3 <= documentBytesMax) {
            return;
        }
        long bytes = BinaryForm.encode(TypedDocument.without(document.content().fields(), "_id")).length;
        if (bytes > documentBytesMax) {
            database.get().ifPresent(this::readDocumentLimit);
        }
        if (bytes > documentBytesMax) {
            throw file.failure(
                    document.line(),
                    "the document that begins here takes " + Count.number(bytes)
                            + " bytes, and the limit of a document is " + Count.number(documentBytesMax) + " bytes ("
                            + Catalogue.DOCUMENT_SIZE_HARD_LIMIT_BYTES.name() + "); split it");
        }
    }

    private void readDocumentLimit(DatabaseClient client) {
        String name = Catalogue.DOCUMENT_SIZE_HARD_LIMIT_BYTES.name();
        try (StatementResult result = client.execute("SHOW " + name, Value.Struct.EMPTY)) {
            Value.Struct row = result.next();
            if (row != null && row.get(name) instanceof Value.Int(long bytes)) {
                documentBytesMax = bytes;
            }
        } catch (IbidException | CommandFailure rejected) { // only an administrator may read settings
            warnings.add("cannot read " + name + ", so its default applies: "
                    + String.valueOf(rejected.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private void check(Entry.Attachment attachment) {
        if (largestAttachment == null || attachment.length() > largestAttachment.length()) {
            largestAttachment = attachment;
            if (UPLOAD_BYTES.isExceededBy(attachment.length())) {
                checkLength(attachment); // before it is decompressed
            }
        }
    }

    private void checkLength(Entry.Attachment attachment) {
        DatabaseClient client = database.get().orElse(null);
        String rejection = client == null ? null : client.attachmentRejection(attachment.length());
        if (rejection != null) {
            throw file.failure(
                    attachment.line(), "the attachment has " + Count.bytes(attachment.length()) + ", and " + rejection);
        }
    }

    /**
     * Checks the permissions for all documents in advance, because an attachment is stored before its document, and
     * would stay if that document were rejected.
     */
    private void checkPermissions(EntrySource source, Permissions permissions) {
        if (permissions.equals(Permissions.ALL)) {
            return;
        }
        source.read(entry -> {
            if (entry instanceof Entry.Document document
                    && !document.id().equals(Value.MISSING)
                    && !permissions.mayWrite(document.collection(), DocumentId.of(document.id()))) {
                throw file.failure(
                        document.line(),
                        "this key may not write the document " + Warnings.shorten(Json.write(document.id()), 60)
                                + " of " + document.collection());
            }
        });
    }

    long documents() {
        return documents;
    }

    /** Returns the first few documents as JSON, shortened. */
    List<String> preview() {
        return preview;
    }
}
