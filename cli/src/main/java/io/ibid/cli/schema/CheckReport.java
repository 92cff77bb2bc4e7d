package io.ibid.cli.schema;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.util.Map;

/** Prints the misfits of documents as they are found, and counts the documents. */
final class CheckReport {
    private final PrintWriter out;
    private final boolean isJson;
    private long documents;
    private long unfit;

    CheckReport(PrintWriter out, boolean isJson) {
        this.out = out;
        this.isJson = isJson;
    }

    /** @param misfits a sentence for each path; empty if the document fits */
    void add(String collection, Value id, Map<String, String> misfits) {
        documents++;
        unfit += misfits.isEmpty() ? 0 : 1;
        misfits.forEach((path, reason) -> out.println(
                isJson
                        ? Printable.json(Value.Struct.builder()
                                .put("collection", Value.of(collection))
                                .put("_id", id)
                                .put("path", Value.of(path))
                                .put("reason", Value.of(reason))
                                .build())
                        : Printable.line(collection + " " + Json.write(id) + ": " + reason)));
    }

    boolean allFit() {
        return unfit == 0;
    }

    String summary() {
        String verdict = allFit() ? "all fit" : Count.number(unfit) + (unfit == 1 ? " does" : " do") + " not fit";
        return "checked " + Count.of(documents, "document") + ": " + verdict;
    }
}
