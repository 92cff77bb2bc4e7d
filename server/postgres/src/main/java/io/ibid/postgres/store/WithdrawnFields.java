package io.ibid.postgres.store;

import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.server.feed.Connector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Removes the fields of columns that no longer sync from the rejections, which quote whole documents. Stateless. */
public final class WithdrawnFields {
    private static final int PAGE = 1_000;
    private static final List<String> QUOTES = List.of("document", "values", "increments");

    private WithdrawnFields() {}

    /** @param fields by collection */
    public static void removeFromRejections(OpenDatabase database, Map<String, Set<String>> fields)
            throws InterruptedException {
        List<Value> ids = ConnectedDocuments.ids(database, Connector.REJECTIONS, null, PAGE);
        while (!ids.isEmpty()) {
            removeFrom(ids, database.feeds(), fields);
            ids = ConnectedDocuments.ids(database, Connector.REJECTIONS, ids.getLast(), PAGE);
        }
    }

    private static void removeFrom(List<Value> ids, FeedStore feeds, Map<String, Set<String>> fields)
            throws InterruptedException {
        feeds.write(head -> {
            Transaction transaction = ConnectorDocumentWriter.begin(head, feeds.writeSettings());
            for (Value id : ids) {
                if (id instanceof Value.Struct parts
                        && parts.get("collection") instanceof Value.Text(String collection)
                        && fields.containsKey(collection)) {
                    DocumentKey key = new DocumentKey(Connector.REJECTIONS, DocumentId.of(id));
                    Value.Struct rejection =
                            ConnectedDocuments.document(head.newest().image(), key);
                    List<Modification> removals =
                            rejection == null ? List.of() : removals(rejection, fields.get(collection));
                    if (!removals.isEmpty()) {
                        transaction.update(key.collection(), key.id(), removals, Typing.FLEXIBLE);
                    }
                }
            }
            return transaction.seal();
        });
    }

    private static List<Modification> removals(Value.Struct rejection, Set<String> fields) {
        List<Modification> removals = new ArrayList<>();
        for (String quote : QUOTES) {
            if (rejection.get(quote) instanceof Value.Struct quoted
                    && fields.stream().anyMatch(field -> quoted.indexOf(field) >= 0)) {
                fields.stream()
                        .filter(field -> quoted.indexOf(field) >= 0)
                        .forEach(field -> removals.add(
                                new Modification.Unset(Path.of(quote).child(field))));
                removals.add(new Modification.Set(
                        Path.of(quote), Value.Struct.EMPTY)); // a map would vanish with its last field
            }
        }
        return removals;
    }
}
