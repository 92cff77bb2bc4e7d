package io.ibid.cli.documents;

import io.ibid.cli.client.Answer;
import io.ibid.cli.client.Cancellation;
import io.ibid.cli.client.Names;
import io.ibid.cli.client.StatementClient;
import io.ibid.cli.terminal.CommandFailure;
import io.ibid.cli.terminal.Count;
import io.ibid.cli.terminal.ProgressBar;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Writes the documents of a collection, as they were at one moment where {@link DocumentQuery} can have them so. */
public final class Exporter {
    private final StatementClient client;
    private final String collection;
    private final String where;
    private final ProgressBar progress;
    private long total;

    /** @param where only documents that meet this condition; blank for all */
    public Exporter(StatementClient client, String collection, String where, ProgressBar progress) {
        this.client = client;
        this.collection = collection;
        this.where = where;
        this.progress = progress;
    }

    /** Writes to a stream. */
    public void write(PrintWriter out, ExportFormat format, Cancellation cancellation) {
        try (DocumentQuery documents = query(cancellation)) {
            writeStream(documents, out, format, cancellation);
        } catch (IOException full) {
            throw CommandFailure.failure("cannot write a temporary file: " + full);
        }
        out.flush();
    }

    /**
     * Writes a file. Links are followed; pipes and devices are written to as they are.
     *
     * @param replaces whether an existing file is replaced, which keeps its permissions; otherwise it is an error
     * @return what was done, as a sentence
     */
    public String write(Path file, ExportFormat format, boolean replaces, Cancellation cancellation) {
        if (Files.isDirectory(file)) {
            throw CommandFailure.failure(file + " is a folder");
        }
        if (Files.exists(file) && !replaces) {
            throw CommandFailure.failure(file + " exists; add --force to replace it");
        }
        try (DocumentQuery documents = query(cancellation)) {
            boolean isStream = Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file);
            long count = isStream
                    ? writeThrough(file, documents, format, cancellation)
                    : replace(Files.exists(file) ? file.toRealPath() : file, documents, format, cancellation);
            progress.clear();
            return "exported " + Count.of(count, "document") + " to " + file + " in "
                    + Count.duration(progress.elapsedMs());
        } catch (IOException unwritable) {
            throw CommandFailure.failure("cannot write " + file + ": " + unwritable);
        }
    }

    private DocumentQuery query(Cancellation cancellation) {
        if (progress.isShown()) {
            total = count(cancellation);
        }
        return new DocumentQuery(client, collection, where, cancellation);
    }

    private long count(Cancellation cancellation) {
        String from = " FROM " + Names.quoted(collection) + (where.isBlank() ? "" : " WHERE " + where);
        try (Answer answer = client.execute("SELECT COUNT(*) AS n" + from, Value.Struct.EMPTY, cancellation)) {
            Value.Struct row = answer.next();
            return row != null && row.get("n") instanceof Value.Int number ? number.value() : 0;
        }
    }

    /** An export of nothing is more likely a mistyped name than an empty collection, and would be missed when it is needed. */
    private void requireCollection(long documents, Cancellation cancellation) {
        if (documents > 0) {
            return;
        }
        String id = collection.startsWith("system:") ? collection : "default:" + collection;
        Value.Struct arguments = Value.Struct.builder().put("id", Value.of(id)).build();
        String known = "SELECT _id FROM system:all_collections WHERE _id = :id";
        try (Answer answer = client.execute(known, arguments, cancellation)) {
            if (answer.next() == null) {
                throw CommandFailure.failure("there is no collection " + collection);
            }
        }
    }

    /** Under another name first: a half written file never looks like a whole one. */
    private long replace(Path file, DocumentQuery documents, ExportFormat format, Cancellation cancellation)
            throws IOException {
        Path partial = file.resolveSibling(file.getFileName() + ".partial");
        try {
            long count;
            try (BufferedWriter writer = Files.newBufferedWriter(partial)) {
                if (Files.exists(file)) {
                    Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(file));
                }
                count = write(documents, writer, format, partial.resolveSibling(partial.getFileName() + ".jsonl"));
                requireCollection(count, cancellation);
            }
            Files.move(partial, file, StandardCopyOption.REPLACE_EXISTING);
            return count;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private long writeThrough(Path file, DocumentQuery documents, ExportFormat format, Cancellation cancellation)
            throws IOException {
        try (BufferedWriter writer = Files.newBufferedWriter(file)) {
            return writeStream(documents, writer, format, cancellation);
        }
    }

    /** Next to a stream there is no place for what has to wait. */
    private long writeStream(DocumentQuery documents, Writer out, ExportFormat format, Cancellation cancellation)
            throws IOException {
        Path waiting = Files.createTempDirectory("ibid-export-").resolve("documents.jsonl");
        try {
            long count = write(documents, out, format, waiting);
            requireCollection(count, cancellation);
            return count;
        } finally {
            Files.delete(waiting.getParent());
        }
    }

    private long write(DocumentQuery documents, Writer writer, ExportFormat format, Path waiting) throws IOException {
        return switch (format) {
            case JSON -> json(documents, writer, true);
            case JSONL -> json(documents, writer, false);
            case CSV -> table(documents, writer, waiting);
        };
    }

    private long json(DocumentQuery query, Writer writer, boolean asArray) throws IOException {
        long documents = 0;
        StringBuilder line = new StringBuilder();
        Value.Struct document;
        while ((document = query.next()) != null) {
            line.setLength(0);
            if (asArray) {
                line.append(documents == 0 ? "[\n" : ",\n");
            }
            Json.append(line, document);
            if (!asArray) {
                line.append('\n');
            }
            writer.append(line);
            documents++;
            progress.update(documents, total, documents);
        }
        if (asArray) {
            writer.append(documents == 0 ? "[]\n" : "\n]\n");
        }
        return documents;
    }

    private long table(DocumentQuery query, Writer writer, Path waiting) throws IOException {
        try (CsvTable table = new CsvTable(waiting)) {
            long documents = 0;
            Value.Struct document;
            while ((document = query.next()) != null) {
                table.add(document);
                documents++;
                progress.update(documents, total, documents);
            }
            table.write(writer);
            return documents;
        } catch (UncheckedIOException unwritable) { // so says the library that writes tables
            throw unwritable.getCause();
        }
    }
}
