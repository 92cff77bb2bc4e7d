package io.ibid.cli.schema;

import io.ibid.cli.client.StatementClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.DocumentQuery;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.Names;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import java.util.function.Consumer;

/** Reads the documents of a database as they are stored, one at a time. */
record StoredDocuments(StatementClient client) {
    /** Returns the names of the application's collections, in order. */
    List<String> collections() {
        return client.rows("SELECT name FROM system:collections ORDER BY name").stream()
                .map(row -> ((Value.Text) row.get("name")).value())
                .filter(name -> !name.startsWith("__"))
                .toList();
    }

    void forEach(String collection, Consumer<TypedDocument> action) {
        try (DocumentQuery query = new DocumentQuery(client, Names.quoted(collection), "", new Cancellation())) {
            if (!query.hasTypes()) {
                throw CommandFailure.failure(
                        "the server is too old to report field types; update it, or read its folder with --data");
            }
            for (TypedDocument document = query.next(); document != null; document = query.next()) {
                action.accept(document);
            }
        }
    }
}
