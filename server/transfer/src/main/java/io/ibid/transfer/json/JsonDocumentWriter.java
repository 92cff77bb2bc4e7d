package io.ibid.transfer.json;

import io.ibid.transfer.file.DocumentWriter;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.Writer;

/** Writes documents as JSON, one in each line. */
public final class JsonDocumentWriter implements DocumentWriter {
    private final Writer out;
    private final boolean asArray;
    private long documents;

    /**
     * Creates a writer.
     *
     * @param asArray whether the lines together form one array
     */
    public JsonDocumentWriter(Writer out, boolean asArray) {
        this.out = out;
        this.asArray = asArray;
    }

    @Override
    public void add(TypedDocument document) throws IOException {
        String json = Printable.json(document.fields());
        out.write(asArray ? (documents == 0 ? "[\n" : ",\n") + json : json + "\n");
        documents++;
    }

    @Override
    public void finish() throws IOException {
        if (asArray) {
            out.write(documents == 0 ? "[]\n" : "\n]\n");
        }
    }
}
