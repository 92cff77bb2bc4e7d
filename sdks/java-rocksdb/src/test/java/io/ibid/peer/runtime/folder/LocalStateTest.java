package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.rocksdb.RocksStorage;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.BlockingLocalState;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalStateTest {
    private static final Value ONE = Value.of(1);
    private static final Value TWO = Value.of("two");

    @TempDir
    private Path temporary;

    @Test
    void an_update_is_durable_without_a_commit() {
        try (OpenDatabase database =
                OpenDatabase.open(StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(temporary, "t")))) {
            BlockingLocalState state = database.localState();
            state.put("keys", "gone", ONE);
            long fsyncs = database.syncs();

            state.update(new LocalState.Update()
                    .put("keys", "long name", ONE)
                    .put("keys", "z", ONE)
                    .put("keys", "z", TWO)
                    .put("key", "sz", ONE)
                    .remove("keys", "gone"));

            assertThat(database.syncs()).isGreaterThan(fsyncs);
            assertThat(state.list("keys")).containsExactly(entry("long name", ONE), entry("z", TWO));
            assertThat(state.get("key", "sz")).isEqualTo(ONE);
            assertThat(state.get("keys", "gone")).isNull();
            assertThat(database.publishedCommit()).isZero();
        }
    }

    @Test
    @Tag("slow")
    void a_salvage_drops_only_a_damaged_entry() throws Exception {
        try (OpenDatabase database =
                OpenDatabase.open(StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(temporary.resolve("first"), "t")))) {
            database.localState().put("keys", "a", ONE);
        }
        Folders.copy(temporary.resolve("first"), temporary.resolve("copy"));
        DatabaseOptions copy = StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(temporary.resolve("copy"), "t"));
        try (OpenDatabase database = OpenDatabase.open(copy)) {
            assertThat(database.localState().get("keys", "a")).isEqualTo(ONE);
            assertThatThrownBy(() -> database.transaction(scope -> {
                        database.localState().put("keys", "b", ONE);
                        return 0;
                    }))
                    .hasMessageContaining("transaction");
        }
        assertThat(Inspection.run(copy)).isEmpty();

        try (Storage storage = new RocksStorage(copy.directory().resolve("ditto_store"), Profile.SMALL)) {
            Batch batch = new Batch();
            batch.put(LocalStateTable.put("keys", "b", null).key(), new byte[1]);
            storage.write(batch);
        }
        assertThat(Inspection.run(copy)).singleElement().asString().contains("local state");
        assertThat(Salvage.run(DatabaseOptions.peer(copy.directory(), "t")).losses())
                .hasSize(1);
        try (OpenDatabase database = OpenDatabase.open(copy)) {
            assertThat(database.localState().list("keys")).containsExactly(entry("a", ONE));
        }
    }
}
