package io.ibid.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.salvage.SortedFiles;
import io.ibid.core.salvage.SpareNames;
import io.ibid.core.salvage.StoreSalvage;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Store;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedBlobs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The salvage of a device's sorted files, at every block, and under power cuts, read errors and a full disk. */
@Tag("slow")
class SalvageFaultsTest {
    private static final int ORDERS = 60;
    private static final int TABLE_ORDERS = 25;

    private final Random random = new Random(1);
    private final StoreIdentity identity = new StoreIdentity("shop", new byte[StoreIdentity.KEY_LENGTH]);
    private final SimulatedFolder original = new SimulatedFolder();
    private final StoreCipher cipher = StoreCipher.NONE;
    private StoreId storeId;

    private final Clock clock = new Clock() {
        @Override
        public long wallMs() {
            return 1_700_000_000_000L;
        }

        @Override
        public long monotonicMs() {
            return 0;
        }
    };

    private final Randomness randomness = new Randomness() {
        @Override
        public void fill(byte[] bytes) {
            random.nextBytes(bytes);
        }

        @Override
        public long below(long bound) {
            return random.nextLong(bound);
        }
    };

    /** Hundreds of salvages would fill pages of the log. */
    @BeforeAll
    static void silenceLogs() {
        ((Logger) LoggerFactory.getLogger("io.ibid")).setLevel(Level.OFF);
    }

    /** Leaves two tables, and a journal with the last orders. */
    @BeforeEach
    void fill() {
        for (int first = 0; first < ORDERS; first += TABLE_ORDERS) {
            Storage storage = open(original);
            try (Store store = Store.open(storage, identity, clock, randomness)) {
                storeId = store.storeId();
                for (int id = first; id < Math.min(ORDERS, first + TABLE_ORDERS); id++) {
                    Transaction transaction = store.head().transaction(WriteSettings.STANDARD);
                    Value.Struct order = Value.Struct.builder()
                            .put("_id", Value.of(id))
                            .put("text", Value.of("x".repeat(400)))
                            .build();
                    transaction.insert("orders", order, Typing.FLEXIBLE, Target.Conflict.FAIL, false);
                    try (Commit commit = store.write(transaction.seal())) {
                        storage.sync();
                    }
                }
            }
            if (first + TABLE_ORDERS < ORDERS) {
                storage.close();
            }
        }
    }

    private StoreOptions options() {
        return new StoreOptions(
                cipher,
                new ManualBackground(),
                1 << 20,
                MemoryAccounts.ofHeap(1 << 28).of(MemoryUse.STORE),
                warning -> {});
    }

    private Storage open(SimulatedFolder folder) {
        return SalvagingStorage.open(
                new SortedFiles(folder, cipher, this::options, opened -> {}),
                new StoreSalvage.Surroundings(identity, new SimulatedBlobs(), clock, randomness),
                List.of());
    }

    private SimulatedFolder damaged(String file, int at, int bytes) {
        SimulatedFolder folder = original.afterKill();
        byte[] content = folder.content(file).clone();
        for (int i = at; i < Math.min(at + bytes, content.length); i++) {
            content[i] ^= 0x10;
        }
        folder.setContent(file, content);
        folder.forceFiles(name -> true);
        assertThatCode(folder::force).doesNotThrowAnyException();
        return folder;
    }

    private record Outcome(List<Long> missing, List<Long> listed, boolean hasNewId) {}

    /** Opens the folder, and asserts that the store is intact and has reported every loss. */
    private Outcome outcome(SimulatedFolder folder) {
        try (Storage storage = open(folder);
                Store store = Store.open(storage, identity, clock, randomness);
                Published state = store.published()) {
            Snapshot snapshot = state.image().snapshot();
            storage.verifyBlocks();
            assertThat(Check.run(snapshot)).isEmpty();
            List<Long> missing = new ArrayList<>();
            for (long id = 0; id < ORDERS; id++) {
                if (state.record(new DocumentKey("orders", DocumentId.of(Value.of(id)))) == null) {
                    missing.add(id);
                }
            }
            List<Value.Struct> rows = LossTable.rows(snapshot);
            List<Long> listed = rows.stream()
                    .flatMap(row -> Stream.ofNullable(row.get("document_id") instanceof Value.Int(long id) ? id : null))
                    .sorted()
                    .toList();
            Outcome outcome = new Outcome(missing, listed, !store.storeId().equals(storeId));
            assertThat(missing).containsAll(listed);
            assertThat(missing.isEmpty() || (outcome.hasNewId && !rows.isEmpty()))
                    .isTrue();
            return outcome;
        }
    }

    @Test
    void anywhere_one_flipped_bit_costs_nothing_and_two_cost_one_block_at_most() {
        for (String file : original.names()) {
            int length = Math.min(original.content(file).length, 14_000);
            for (int at = 0; at < length; at += at < 32 ? 10 : 1_021) {
                assertThat(outcome(damaged(file, at, 1)).missing)
                        .as("%s at %d", file, at)
                        .isEmpty();
                assertThat(outcome(damaged(file, at, 2)).missing)
                        .as("%s at %d", file, at)
                        .hasSizeLessThan(10);
            }
        }
    }

    /** The journal and the table of an old snapshot both hold values that later tables have overwritten. */
    @Test
    void without_a_manifest_no_outdated_value_hides_a_newer_one() throws IOException {
        SimulatedFolder folder = original.afterKill();
        byte[] outdatedJournal = folder.content("journal-1.wal").clone();
        try (Storage storage = open(folder);
                Store store = Store.open(storage, identity, clock, randomness)) {
            Transaction transaction = store.head().transaction(WriteSettings.STANDARD);
            transaction.delete("orders", DocumentId.of(Value.of(ORDERS - 1)));
            store.write(transaction.seal()).close();
            storage.sync();
        }
        folder.open("journal-1.wal").close();
        folder.setContent("journal-1.wal", outdatedJournal);
        folder.open("0-99.table").close();
        folder.setContent("0-99.table", "left by a snapshot".getBytes(StandardCharsets.US_ASCII));
        folder.delete("manifest-a");
        folder.delete("manifest-b");

        try (Storage storage = open(folder);
                Store store = Store.open(storage, identity, clock, randomness)) {
            assertThat(store.head()
                            .record(new DocumentKey("orders", DocumentId.of(Value.of(ORDERS - 1))))
                            .isTombstone())
                    .isTrue();
            assertThat(LossTable.rows(store.written().image().snapshot()).toString())
                    .doesNotContain("0-99.table");
        }
        assertThat(folder.names()).doesNotContain("0-99.table");
    }

    @Test
    void a_power_cut_at_any_step_changes_nothing_of_the_result() {
        Outcome expected = outcome(damaged("1-1.table", 5_000, 2));
        assertThat(expected.listed).isNotEmpty().isEqualTo(expected.missing);
        SimulatedFolder folder = damaged("1-1.table", 5_000, 2);
        List<SimulatedFolder> cuts = new ArrayList<>();
        folder.setHook((operation, file) -> cuts.add(folder.afterPowerCut(random)));
        open(folder).close();
        assertThat(cuts).hasSizeGreaterThan(30);
        cuts.forEach(cut -> assertThat(outcome(cut)).isEqualTo(expected));
    }

    @Test
    void a_read_error_at_any_step_costs_nothing_more() {
        Outcome expected = outcome(damaged("1-1.table", 5_000, 2));
        boolean[] hasFailed = {true};
        for (int step = 0; hasFailed[0]; step += 3) {
            hasFailed[0] = false;
            SimulatedFolder folder = damaged("1-1.table", 5_000, 2);
            int[] readsLeft = {step};
            folder.setReadHook(file -> {
                if (readsLeft[0]-- == 0) {
                    hasFailed[0] = true;
                    throw new IOException("input/output error");
                }
                return true;
            });
            try {
                open(folder).close();
            } catch (IbidException failure) {
                assertThat(failure.code()).isEqualTo(ErrorCode.STORE_BACKEND);
            }
            assertThat(outcome(folder.afterKill())).as("read %d", step).isEqualTo(expected);
        }
    }

    @Test
    void a_salvage_waits_for_space_without_blocking_reads() {
        Outcome expected = outcome(damaged("1-1.table", 5_000, 2));
        for (int freeBytes = 0; freeBytes < 200_000; freeBytes += 20_000) {
            SimulatedFolder folder = damaged("1-1.table", 5_000, 2);
            folder.setCapacity(folder.usedBytes() + freeBytes);
            try (Storage storage = open(folder);
                    Snapshot snapshot = storage.snapshot()) {
                assertThat(snapshot.get(Keys.document(1, DocumentId.of(Value.of(ORDERS - 1)))))
                        .isNotNull();
            }
            folder.setCapacity(Long.MAX_VALUE);
            assertThat(outcome(folder)).as("%d bytes", freeBytes).isEqualTo(expected);
        }
    }

    @Test
    void a_store_without_a_readable_block_opens_empty() throws IOException {
        SimulatedFolder folder = original.afterKill();
        for (String name : original.names()) {
            byte[] noise = new byte[original.content(name).length];
            random.nextBytes(noise);
            try (OpenFile file = folder.open(name)) {
                file.write(0, noise, noise.length);
            }
        }
        assertThat(outcome(folder).missing).hasSize(ORDERS);
        assertThat(folder.names())
                .filteredOn(name -> KeptFiles.isKept(name) && name.contains(".table"))
                .hasSize(2);
    }

    @Test
    void a_newer_format_is_no_damage_even_beside_some() {
        SimulatedFolder folder = damaged("1-1.table", 5_000, 2);
        try (Storage storage = SortedStorage.open(folder, options())) {
            Batch batch = new Batch();
            batch.put(
                    Keys.meta(Keys.FORMAT),
                    new ByteWriter().text("ibid").varint(2).toByteArray());
            storage.write(batch);
        }
        byte[] table = folder.content("1-1.table");
        assertThatThrownBy(() -> open(folder)).hasMessageContaining("its format is \"ibid 2\"");
        assertThat(folder.content("1-1.table")).isEqualTo(table);
    }

    /**
     * With a stale copy, the work that the newest user has retained would lose its author when the store's own entry is
     * damaged.
     */
    @Test
    void a_change_of_user_survives_a_power_cut_in_the_spare_names() throws IOException {
        SimulatedFolder folder = original.afterKill();
        Batch login = new Batch();
        LoginTable.presentNumber(1).writeTo(login, 1);
        try (Storage storage = open(folder)) {
            storage.write(login);
            storage.sync();
            for (int cut = 0; cut < 10; cut++) {
                assertThat(SpareNames.read(folder.afterPowerCut(random), cipher))
                        .anyMatch(entry -> entry.key()[0] == Keys.LOCAL_STATE);
            }
        }
    }

    /** The file is overwritten in place, so a torn update would destroy the users in it too. */
    @Test
    void the_spare_users_survive_a_power_cut_after_a_new_name() throws IOException {
        SimulatedFolder folder = original.afterKill();
        Batch login = new Batch();
        LoginTable.presentNumber(1).writeTo(login, 1);
        Batch name = new Batch();
        name.put(new byte[] {Keys.META, Keys.ACTORS, 127}, new byte[1_000]);
        try (Storage storage = open(folder)) {
            for (Batch batch : List.of(login, name)) {
                storage.write(batch);
                storage.sync();
            }
            for (int cut = 0; cut < 50; cut++) {
                assertThat(SpareNames.read(folder.afterPowerCut(random), cipher))
                        .anyMatch(entry -> entry.key()[0] == Keys.LOCAL_STATE);
            }
        }
    }

    @Test
    void the_users_are_uncertain_only_if_the_spare_names_are_lost_too() throws IOException {
        for (boolean losesNames : List.of(false, true)) {
            SimulatedFolder folder = damaged("journal-1.wal", 600, 100);
            if (losesNames) {
                folder.delete("names");
            }
            try (Storage storage = open(folder);
                    Store store = Store.open(storage, identity, clock, randomness);
                    Published state = store.published()) {
                assertThat(store.storeId()).isNotEqualTo(storeId);
                assertThat(LoginTable.usersLostAt(state.image())).isEqualTo(losesNames ? state.commitId() : null);
            }
        }
    }

    @Test
    void a_change_of_user_that_the_journal_has_lost_is_left_to_be_repeated() {
        SimulatedFolder folder = original.afterKill();
        Storage writing = open(folder);
        for (int number = 0; number < 2; number++) {
            Batch login = new Batch();
            new LoginTable.User(number, "user-" + number, Value.Struct.EMPTY, LoginTable.LOGGED_IN)
                    .put()
                    .writeTo(login, ORDERS);
            LoginTable.presentNumber(number).writeTo(login, ORDERS);
            Batch later = new Batch();
            LocalStateTable.put("test", "filler", Value.of("x".repeat(2_000))).writeTo(later, ORDERS);
            for (Batch batch : List.of(login, later, later)) {
                writing.write(batch);
                writing.sync();
            }
        }

        try (Storage storage = open(withoutInJournal(folder, "user-1"));
                Store store = Store.open(storage, identity, clock, randomness);
                Published state = store.published()) {
            assertThat(LoginTable.present(state.image()).id()).isEqualTo("user-0");
            assertThat(LoginTable.lostChange(state.image()).id()).isEqualTo("user-1");
        }
    }

    /** An earlier salvage may have kept a user's entry, and lost the commits before it. */
    @Test
    void a_spare_user_that_is_ahead_of_the_store_returns_unless_the_user_has_changed() {
        for (boolean isChangeOfUser : List.of(false, true)) {
            SimulatedFolder folder = original.afterKill();
            Storage writing = open(folder);
            Batch login = new Batch();
            new LoginTable.User(0, "user-0", Value.Struct.EMPTY, LoginTable.LOGGED_IN)
                    .put()
                    .writeTo(login, ORDERS + 3);
            if (isChangeOfUser) {
                LoginTable.presentNumber(0).writeTo(login, ORDERS + 3);
            }
            Batch later = new Batch();
            LocalStateTable.put("test", "filler", Value.of("x".repeat(2_000))).writeTo(later, ORDERS);
            for (Batch batch : List.of(login, later, later)) {
                writing.write(batch);
                writing.sync();
            }

            try (Storage storage = open(withoutInJournal(folder, "user-0"));
                    Store store = Store.open(storage, identity, clock, randomness);
                    Published state = store.published()) {
                assertThat(LoginTable.usersLostAt(state.image())).isEqualTo(isChangeOfUser ? state.commitId() : null);
                assertThat(LoginTable.users(state.image())).hasSize(isChangeOfUser ? 0 : 1);
            }
        }
    }

    private static SimulatedFolder withoutInJournal(SimulatedFolder folder, String text) {
        SimulatedFolder damaged = folder.afterKill();
        for (String name :
                damaged.names().stream().filter(each -> each.endsWith(".wal")).toList()) {
            String content = new String(damaged.content(name), StandardCharsets.ISO_8859_1);
            damaged.setContent(
                    name, content.replace(text, "?".repeat(text.length())).getBytes(StandardCharsets.ISO_8859_1));
        }
        return damaged;
    }
}
