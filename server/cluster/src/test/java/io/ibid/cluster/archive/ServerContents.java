package io.ibid.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Makes the model's changes on real servers, and reads them back in the terms of {@link ModelChange#applyTo}. */
final class ServerContents {
    /** The ids of the further databases. */
    static final List<String> FURTHER = List.of("north", "south");

    private static final String KEYS = "model_keys";

    private final Map<Integer, AttachmentId> attachments = new HashMap<>();

    /** Returns the name that a database has in the model, or would have if it were created now. */
    static String nameOf(ArchivedServer server, String id) {
        return id + "." + server.server.databases().dropsOf(id);
    }

    /** @param id the database that is written to, created or dropped */
    void write(ArchivedServer server, ModelChange.Kind kind, String id, int number) throws InterruptedException {
        switch (kind) {
            case ORDER -> server.order(id, number);
            case DELETION ->
                server.database(id).transaction(scope -> {
                    for (String statement : List.of(
                            "DELETE FROM orders WHERE true",
                            "INSERT INTO orders DOCUMENTS ({'_id': " + number + "})")) {
                        scope.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                                .close();
                    }
                    return true;
                });
            case KEY -> server.database(id).localState().put(KEYS, "key " + number, Value.TRUE);
            case ATTACHMENT -> attachments.put(number, server.upload(photo(number)));
            case CREATION -> server.server.databases().create(id);
            case DROP -> server.server.databases().drop(id);
            case INVISIBLE -> throw new IllegalArgumentException("only a server makes an invisible change");
        }
    }

    /** Every other one is so large that it has a file of its own. */
    private static byte[] photo(int number) {
        byte[] content = new byte[number % 2 == 0 ? 300_000 : 1_000];
        new Random(number).nextBytes(content);
        return content;
    }

    /** Opens a folder without an archive, and returns the contents of each database that is available. */
    Map<String, Set<String>> read(Path folder) {
        Map<String, Set<String>> contents = new TreeMap<>();
        try (ArchivedServer server = new ArchivedServer(folder, null, null)) {
            for (HostedDatabase database : server.server.databases().all()) {
                Set<String> items =
                        new TreeSet<>(database.open().localState().list(KEYS).keySet());
                server.orders(database.id()).forEach(number -> items.add("order " + number));
                contents.put(nameOf(server, database.id()), items);
            }
            addCatalog(server, contents.get(ModelChange.MAIN));
            attachments.forEach((number, id) -> server.download(id).ifPresent(content -> {
                assertThat(content).isEqualTo(photo(number));
                contents.get(ModelChange.MAIN).add("attachment " + number);
            }));
        }
        return contents;
    }

    private static void addCatalog(ArchivedServer server, Set<String> main) {
        Databases databases = server.server.databases();
        for (String id : FURTHER) {
            if (databases.ids().contains(id) || databases.unavailable().containsKey(id)) {
                main.add("database " + nameOf(server, id));
            }
            for (int drops = 0; drops < databases.dropsOf(id); drops++) {
                main.add("dropped " + id + "." + drops);
            }
        }
    }
}
