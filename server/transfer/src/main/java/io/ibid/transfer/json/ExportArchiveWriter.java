package io.ibid.transfer.json;

import static io.ibid.transfer.file.TransferThreshold.EXPORT_CHUNK_BYTES;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.DocumentWriter;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.util.List;

/**
 * Writes an archive, the format that keeps types, attachments and indexes. docs/internals/storage.md lists its lines.
 */
public final class ExportArchiveWriter implements DocumentWriter {
    static final int VERSION = 1;

    private final Writer out;
    private long documents;

    /** Writes the first line. */
    public ExportArchiveWriter(Writer out, List<String> collections) throws IOException {
        this.out = out;
        Value names = new Value.Array(collections.stream().<Value>map(Value::of).toList());
        line("ibid_archive", Value.of(VERSION), "collections", names);
    }

    /** Begins a collection, to which the following entries belong. */
    public void beginCollection(String name) throws IOException {
        line("collection", Value.of(name));
    }

    /**
     * Writes an index.
     *
     * @param row the index's row of {@code system:indexes}
     */
    public void addIndex(String name, Value.Struct row) throws IOException {
        String kind = row.get("kind") instanceof Value.Text text ? "," + member("kind", text) : "";
        out.write("{" + member("index", Value.of(name)) + "," + member("fields", row.get("fields")) + kind + "}\n");
    }

    /** Writes a blob. It must precede the first document that refers to it. */
    public void addAttachment(AttachmentId id, long length, InputStream content) throws IOException {
        line("attachment", Value.of(id.toString()), "len", Value.of(length));
        for (long left = length; left > 0; ) {
            byte[] chunk = content.readNBytes((int) EXPORT_CHUNK_BYTES.cap(left));
            if (chunk.length == 0) {
                throw new IOException("the attachment " + id + " ends " + Count.bytes(left) + " too early");
            }
            line("chunk", new Value.Binary(chunk));
            left -= chunk.length;
        }
    }

    @Override
    public void add(TypedDocument document) throws IOException {
        if (document.types().isEmpty()) {
            line("document", document.fields());
        } else {
            String state =
                    document.mergeState().equals(Value.MISSING) ? "" : "," + member("state", document.mergeState());
            out.write("{" + member("document", document.fields()) + "," + member("types", document.fieldTypes()) + state
                    + "}\n");
        }
        documents++;
    }

    @Override
    public void finish() throws IOException {
        line("end", Value.TRUE, "documents", Value.of(documents));
    }

    private void line(String kind, Value value) throws IOException {
        out.write("{" + member(kind, value) + "}\n");
    }

    private void line(String kind, Value value, String detail, Value detailValue) throws IOException {
        out.write("{" + member(kind, value) + "," + member(detail, detailValue) + "}\n");
    }

    private static String member(String name, Value value) {
        return '"' + name + "\":" + Printable.json(value);
    }
}
