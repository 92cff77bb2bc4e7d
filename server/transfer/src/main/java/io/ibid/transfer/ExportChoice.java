package io.ibid.transfer;

import io.ibid.transfer.client.DatabaseClient;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What is exported, and in which format: the options of {@code export}, and the query parameters of the route. */
public final class ExportChoice {
    @Option(
            names = "--collection",
            paramLabel = "C",
            description = "The collection to write. Default: all, in the ibid format.")
    private @Nullable String collection;

    @Option(
            names = "--where",
            paramLabel = "CONDITION",
            defaultValue = "",
            description = "Only documents that meet this condition.")
    private String where;

    @Option(
            names = "--format",
            paramLabel = "ibid|json|jsonl|csv|tsv",
            description =
                    "The format. Default: by the file's name, else jsonl for a collection and ibid for a database.")
    private @Nullable ExportFormat format;

    /** Checks the options, and returns the format that they or the file's name select. */
    public ExportFormat formatFor(Path file) {
        if (collection == null && !where.isBlank()) {
            throw CommandFailure.usage("--where needs --collection");
        }
        return format == null ? ExportFormat.of(file, collection == null) : format;
    }

    public Exporter exporter(DatabaseClient client, Feedback feedback) {
        return new Exporter(client, collection, where, feedback);
    }
}
