package io.ibid.bridge;

import static io.ibid.bridge.JsonClient.options;
import static io.ibid.bridge.JsonClient.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.lang.reflect.Field;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A request that waits for the write lock stands in for one whose response a full heap has lost. */
@Tag("slow")
@Tag("long")
class LostResponseTest {
    private final Library library = new Library(Limits.ofHeap(256 << 20));

    @Test
    void onlyTheQueueWithoutAResponseFailsAndItWorksAgain(@TempDir Path folder) throws Exception {
        try (JsonClient holder = new JsonClient(library)) {
            JsonClient waiter = new JsonClient(library);
            String description = holder.call("database.open", options(folder)).reply();
            Value.Struct fields = (Value.Struct) Json.parse(description.replace('\'', '"'));
            long handle = ((Value.Int) fields.get("database")).value();
            waiter.call("database.attach", "{'database': " + handle + "}").reply();
            String transaction = holder.call("transaction.begin", "{}").reply();
            waiter.send(1, "transaction.begin", "{}");

            databaseOf(handle).loop().execute(() -> {
                throw new OutOfMemoryError("Java heap space");
            });
            assertThat(waiter.next().status()).isEqualTo(Status.HEAP_FULL_JSON);

            holder.call("transaction.commit", "{'transaction': " + transaction + "}")
                    .reply();
            waiter.send(2, "store.execute", query("INSERT INTO cars DOCUMENTS ({`n`: 7})"));
            waiter.next().reply();
            assertThat(holder.execute("SELECT n FROM cars")).contains("'n':7");
            waiter.leave();
        }
    }

    private OpenDatabase databaseOf(long handle) throws ReflectiveOperationException {
        CallQueue queue = new CallQueue(library, 0);
        SharedDatabase shared = library.databases().attach(handle, queue);
        shared.detach(queue);
        Field database = SharedDatabase.class.getDeclaredField("database");
        database.setAccessible(true);
        return (OpenDatabase) database.get(shared);
    }
}
