package io.ibid.core.store;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The collection {@code system:losses}, a durable list of lost data. A row stays until the app deletes it. Any thread
 * may read.
 */
public final class Losses implements SystemCollection {
    private final Supplier<Published> published;
    private final Writer writer;

    public Losses(Supplier<Published> published, Writer writer) {
        this.published = published;
        this.writer = writer;
    }

    @Override
    public Object stamp(Published now) {
        return now.stamp();
    }

    @Override
    public String name() {
        return SystemTarget.LOSSES;
    }

    /**
     * Returns the losses of all users, like {@code system:undelivered}. Omits delivered documents that the present user
     * may not read.
     */
    @Override
    public List<Value.Struct> rows() {
        try (Published now = published.get()) {
            Permissions permissions = LoginTable.presentPermissions(now.image());
            return LossTable.rows(now.image().snapshot()).stream()
                    .filter(row -> !LossTable.isDelivered(row) || mayRead(permissions, row))
                    .toList();
        }
    }

    private static boolean mayRead(Permissions permissions, Value.Struct row) {
        return !(row.get("collection") instanceof Value.Text(String collection))
                || permissions.mayRead(collection, DocumentId.of(row.get("document_id")));
    }

    /**
     * Adds rows in a write of their own. Must be called on the loop.
     *
     * @param done called on the loop, with null once the rows are durable and readable, or else with the failure
     */
    public void add(List<Loss> losses, Consumer<@Nullable Throwable> done) {
        List<Loss> copy = List.copyOf(losses);
        writer.submit(head -> head.addLosses(copy), decided -> done.accept(decided.failure()));
    }
}
