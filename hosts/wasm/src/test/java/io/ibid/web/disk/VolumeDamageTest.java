package io.ibid.web.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.web.TestEngine;
import io.ibid.web.engine.TestCalls;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole engine on damaged files. */
@Tag("slow")
class VolumeDamageTest {
    private static final boolean IS_LONG = Boolean.getBoolean("ibid.long");
    private static final Value.Struct PLAIN = Value.Struct.EMPTY.with("databaseID", Value.of("shop"));
    private static final Value.Struct ENCRYPTED = PLAIN.with(
            "encryptionKey", new Value.Binary("0123456789abcdef".repeat(2).getBytes(UTF_8)));
    private static final int ORDERS = 200;

    private static final int ORDERS_OF_A_BLOCK = 16;

    /** A page has 40 orders, and parts of two blocks. */
    private static final int ORDERS_OF_A_PAGE = 64;

    private final ModelFiles files = new ModelFiles();
    private Value.Struct options = PLAIN;
    private long requests;

    private record Outcome(int orders, List<Value.Struct> losses) {}

    private Value execute(TestEngine engine, String query) {
        Value sequence = Value.of(++requests);
        return engine.page
                .send(
                        "store.execute",
                        Value.Struct.EMPTY
                                .with("query", Value.of(query))
                                .with("sequence", sequence)
                                .with("settled", sequence))
                .reply();
    }

    /** Reads every order, and returns their number. */
    private int countOrders(TestEngine engine) {
        Value.Struct reply = (Value.Struct) execute(engine, "SELECT COUNT(*) AS n FROM orders WHERE text > ''");
        ByteReader rows = new ByteReader(((Value.Binary) reply.get("rows")).bytes());
        return (int) ((Value.Int) ((Value.Struct) Cbor.decode(rows.bytes(rows.fixed32()))).get("n")).value();
    }

    private void addOrders(int first, int count) {
        try (TestEngine engine = new TestEngine(options, files)) {
            addOrders(engine, first, count);
        }
    }

    private void addOrders(TestEngine engine, int first, int count) {
        for (int id = first; id < first + count; id++) {
            String text = ("order " + id + " ").repeat(40).substring(0, 300);
            execute(engine, "INSERT INTO orders DOCUMENTS ({'_id': " + id + ", 'text': '" + text + "'})");
        }
    }

    /** Opens the files twice, and writes each time. The second opening must find no further loss. */
    private Outcome outcomeOf(ModelFiles damaged) {
        Outcome first = session(damaged);
        assertThat(session(damaged)).isEqualTo(first);
        return first;
    }

    private Outcome session(ModelFiles damaged) {
        try (TestEngine engine = new TestEngine(options, damaged)) {
            execute(engine, "INSERT INTO later DOCUMENTS ({})");
            int orders = countOrders(engine);
            return new Outcome(orders, engine.engine.database().losses().rows());
        }
    }

    private ModelFiles damaged(String name, Consumer<byte[]> change) {
        ModelFiles copy = files.afterKill();
        change.accept(copy.file(name).cached);
        return copy.afterKill();
    }

    private ModelFiles truncated(int length, String... names) {
        ModelFiles copy = files.afterKill();
        for (String name : names) {
            copy.file(name).set(Arrays.copyOf(copy.file(name).cached, length));
        }
        return copy;
    }

    private int usedPages() throws IOException {
        return new Volume(files.afterKill(), () -> {}).pages.usedCount();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedPageCostsOnlyWhatItHeld(boolean isEncrypted) throws IOException {
        options = isEncrypted ? ENCRYPTED : PLAIN;
        addOrders(0, ORDERS);
        String peerKey = peerKey(files);
        for (int page = 0; page < usedPages(); page++) {
            int start = page * Pages.BYTES;
            ModelFiles zeroed =
                    damaged(HostFiles.PAGES, bytes -> Arrays.fill(bytes, start, start + Pages.BYTES, (byte) 0));
            Outcome outcome = outcomeOf(zeroed);
            assertThat(outcome.orders).as("page %d", page).isGreaterThanOrEqualTo(ORDERS - ORDERS_OF_A_PAGE);
            assertThat(outcome.orders == ORDERS || !outcome.losses.isEmpty()).isTrue();
            assertThat(peerKey(zeroed)).isEqualTo(peerKey);
            assertThat(outcomeOf(damaged(HostFiles.PAGES, bytes -> bytes[start + 3] ^= 4)).orders)
                    .as("page %d", page)
                    .isBetween(isEncrypted ? ORDERS - ORDERS_OF_A_BLOCK : ORDERS, ORDERS);
        }
    }

    /** A page ends without closing its database, and leaves its last writes in the journal. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedPageOfTheJournalCostsOnlyWhatItHeld(boolean isEncrypted) throws IOException {
        options = isEncrypted ? ENCRYPTED : PLAIN;
        addOrders(new TestEngine(options, files), 0, ORDERS);
        Inode journal = new Volume(files.afterKill(), () -> {}).open("store/journal-1.wal").inode;
        for (int index = 0; index < journal.pageCount; index += 3) {
            int start = journal.pages[index] * Pages.BYTES;
            Outcome outcome = outcomeOf(
                    damaged(HostFiles.PAGES, bytes -> Arrays.fill(bytes, start, start + Pages.BYTES, (byte) 0x55)));
            assertThat(outcome.orders).as("page %d", index).isGreaterThanOrEqualTo(ORDERS - ORDERS_OF_A_PAGE);
            assertThat(outcome.orders == ORDERS || !outcome.losses.isEmpty())
                    .as("page %d", index)
                    .isTrue();
        }
    }

    /** Such a store is not verified when it opens. */
    @Tag("long")
    @Test
    void aLargeStoreThatIsDamagedWhereTheEngineStartsOpensAtTheSecondAttempt() throws IOException {
        try (TestEngine engine = new TestEngine(options, files)) {
            for (int i = 0; i < 30; i++) {
                execute(engine, "INSERT INTO filler DOCUMENTS ({'text': '" + "x".repeat(100_000) + "'})");
            }
            Value metadata = Value.of("{\"till\": \"at the door" + ".".repeat(20_000) + "\"}"); // a block of its own
            engine.page
                    .send("smallPeerInfo.set", Value.Struct.EMPTY.with("metadataJson", metadata))
                    .reply();
        }
        int at = new String(files.file(HostFiles.PAGES).cached, ISO_8859_1).indexOf("at the door");
        ModelFiles damaged = damaged(HostFiles.PAGES, bytes -> Arrays.fill(bytes, at, at + 8, (byte) 0));
        assertThatThrownBy(() -> new TestEngine(options, damaged)).isInstanceOf(DamagedFileException.class);
        assertThat(outcomeOf(damaged).losses).isNotEmpty();
    }

    @Test
    void theKeysSurviveTheLossOfTheirPages() throws IOException {
        options = ENCRYPTED;
        addOrders(0, 20);
        Volume volume = new Volume(files.afterKill(), () -> {});
        ModelFiles zeroed = damaged(HostFiles.PAGES, bytes -> {
            for (String name : List.of("database_id", "ibid_encryption", "device_key")) {
                int start = volume.open(name).inode.pages[0] * Pages.BYTES;
                Arrays.fill(bytes, start, start + Pages.BYTES, (byte) 0);
            }
        });
        assertThat(outcomeOf(zeroed)).isEqualTo(new Outcome(20, List.of()));
        assertThat(peerKey(zeroed)).isEqualTo(peerKey(files));
        assertThat(zeroed.contains("ibid encryption"))
                .as("the page is restored")
                .isTrue();
    }

    private String peerKey(ModelFiles of) throws IOException {
        byte[] key = options.get("encryptionKey") instanceof Value.Binary given ? given.bytes() : null;
        return new FolderKeys(new Volume(of.afterKill(), () -> {}), new JvmCrypto(), "shop", key).deviceKey.peerKey();
    }

    @Test
    void truncatedPagesAreListedEvenIfThePowerFailsDuringTheSalvage() throws IOException {
        options = ENCRYPTED;
        addOrders(0, ORDERS);
        Random random = new Random(1);
        for (int length : new int[] {0, 60, (usedPages() - 2) * Pages.BYTES}) {
            ModelFiles cut = truncated(length, HostFiles.PAGES);
            cut.beforeChange = () -> {
                if (IS_LONG || random.nextInt(20) == 0) {
                    assertThat(session(cut.afterPowerCut(random)).losses.toString())
                            .contains("ibid_pages is truncated");
                }
            };
            assertThat(session(cut).losses.toString()).contains("ibid_pages is truncated");
        }
    }

    @Test
    void aStoreOfWhichNothingIsReadableStartsEmpty() throws IOException {
        options = ENCRYPTED;
        addOrders(0, 20);
        VolumeFolder store = new VolumeFolder(new Volume(files, () -> {}), "store/");
        for (String name : store.names()) {
            try (OpenFile file = store.open(name)) {
                file.write(0, new byte[(int) file.length()], (int) file.length());
            }
        }
        assertThat(outcomeOf(files).losses.toString()).contains("manifest-a and manifest-b");
    }

    @Test
    void aFullQuotaDoesNotPreventASalvage() {
        addOrders(0, ORDERS);
        int at = new String(files.file(HostFiles.PAGES).cached, ISO_8859_1).indexOf("order 100 ");
        ModelFiles full = damaged(HostFiles.PAGES, bytes -> Arrays.fill(bytes, at, at + 8, (byte) 0));
        full.quotaBytes = 0;
        assertThat(outcomeOf(full).orders).isBetween(ORDERS - ORDERS_OF_A_BLOCK, ORDERS - 1);
    }

    @Test
    void filesOfDifferentAgesDoNotPassForAnOlderState() {
        addOrders(0, 10);
        ModelFiles older = files.afterKill();
        addOrders(10, 10);
        for (List<String> names :
                List.of(List.of(HostFiles.PAGES), List.of(HostFiles.CATALOG_A, HostFiles.CATALOG_B))) {
            ModelFiles mixed = files.afterKill();
            names.forEach(name -> mixed.file(name).set(older.file(name).cached.clone()));
            assertThat(outcomeOf(mixed).losses.toString()).contains("ibid_pages");
        }
    }

    @Test
    void twoDamagedCatalogsCompleteEachOther() {
        options = ENCRYPTED;
        addOrders(0, 20);
        ModelFiles both = damaged(HostFiles.CATALOG_A, bytes -> bytes[100] ^= 1);
        both.file(HostFiles.CATALOG_B).cached[10] ^= 1;
        assertThat(outcomeOf(both).orders).isEqualTo(20);
    }

    @Test
    void theSameDamageInBothCatalogsDoesNotPassForAnOlderState() {
        addOrders(0, 20);
        for (int offset = 0; offset < 2_000; offset += IS_LONG ? 7 : 331) {
            ModelFiles both = files.afterKill();
            both.file(HostFiles.CATALOG_A).cached[offset] ^= 1;
            both.file(HostFiles.CATALOG_B).cached[offset] ^= 1;
            assertThat(outcomeOf(both).losses.toString())
                    .as("offset %d", offset)
                    .contains("both damaged");
        }
    }

    @Test
    void pagesThatNoCatalogNamesAreKeptForAWhile() {
        addOrders(0, 20);
        ModelFiles lost = truncated(0, HostFiles.CATALOG_A, HostFiles.CATALOG_B);
        assertThat(outcomeOf(lost).losses.toString()).contains("both damaged");
        assertThat(lost.contains("order 7 ")).isTrue();
        try (TestEngine engine = new TestEngine(options, lost)) {
            engine.host.advance(DiskThreshold.KEPT_DAMAGE_MS.value() + 1);
            execute(engine, "INSERT INTO later DOCUMENTS ({})");
        }
        assertThat(lost.contains("order 7 ")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM orders", "UPDATE orders SET paid = true"})
    void aStatementThatDetectsDamageIsRepeatedAfterTheSalvage(String statement) {
        addOrders(0, ORDERS);
        try (TestEngine engine = new TestEngine(options, files)) {
            byte[] bytes = files.file(HostFiles.PAGES).cached;
            int at = new String(bytes, ISO_8859_1).indexOf("order 100 ");
            Arrays.fill(bytes, at, at + 8, (byte) 0);
            execute(engine, statement);
            execute(engine, "INSERT INTO later DOCUMENTS ({})");
            assertThat(countOrders(engine)).isBetween(ORDERS - ORDERS_OF_A_BLOCK, ORDERS - 1);
            assertThat(engine.engine.database().losses().rows()).isNotEmpty();
            engine.host.advance(60_000);
        }
    }

    /** A repeated write would undo the later transaction, and a repeated read would wait for its own transaction. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM orders", "UPDATE orders SET paid = true"})
    void aStatementIsNotRepeatedBehindALaterTransactionOfItsPage(String statement) {
        addOrders(0, ORDERS);
        try (TestEngine engine = new TestEngine(options, files)) {
            byte[] bytes = files.file(HostFiles.PAGES).cached;
            int at = new String(bytes, ISO_8859_1).indexOf("order 100 ");
            Arrays.fill(bytes, at, at + 8, (byte) 0);
            if (statement.startsWith("SELECT")) {
                engine.page.send("transaction.begin", "{}").reply();
            }
            TestCalls.Sent damaged =
                    engine.page.send("store.execute", Value.Struct.EMPTY.with("query", Value.of(statement)));
            engine.page.send("transaction.begin", "{}");
            engine.host.settle();
            assertThat(damaged.hasEnded()).isTrue();
            assertThat(damaged.error()).startsWith("store/corrupt").contains("try again");
        }
    }

    @Test
    void anOpeningThatFailsDoesNotDiscardThePagesThatNoCatalogNames() throws IOException {
        addOrders(0, 10);
        ModelFiles older = files.afterKill();
        addOrders(10, 10);
        ModelFiles mixed = files.afterKill();
        List.of(HostFiles.CATALOG_A, HostFiles.CATALOG_B)
                .forEach(name -> mixed.file(name).set(older.file(name).cached.clone()));
        long keptBytes = new Volume(mixed.afterKill(), () -> {}).length(Volume.ORPHANS);
        assertThat(keptBytes).isPositive();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> new TestEngine(ENCRYPTED, mixed)).hasMessageContaining("not encrypted");
        }
        try (VolumeFile kept = new Volume(mixed, () -> {}).open(Volume.ORPHANS)) {
            byte[] content = new byte[(int) kept.length()];
            kept.read(0, content, content.length);
            assertThat(new String(content, ISO_8859_1).contains("order 17 ")).isTrue();
        }
    }

    @Test
    void aWrongKeyOrAFailedReadIsNotTakenForDamage() {
        options = ENCRYPTED;
        addOrders(0, 20);
        ModelFiles before = files.afterKill();
        assertThatThrownBy(() -> new TestEngine(PLAIN.with("encryptionKey", new Value.Binary(new byte[32])), files))
                .hasMessageContaining("another key");
        for (int failing = 0; ; failing++) {
            files.readsUntilFailure = failing;
            try (TestEngine engine = new TestEngine(options, files)) {
                if (files.readsUntilFailure >= 0) {
                    files.readsUntilFailure = -1;
                    break;
                }
            } catch (IbidException e) {
                assertThat(e.code().toString()).containsIgnoringCase("backend");
            }
        }
        assertThat(outcomeOf(files)).isEqualTo(new Outcome(20, List.of())).isEqualTo(outcomeOf(before));
    }

    @Test
    void anInterruptedDeletionLeavesTheWholeDatabaseOrNone() {
        options = ENCRYPTED;
        addOrders(0, 20);
        Random random = new Random(1);
        files.quotaBytes = 0;
        files.beforeChange = () -> assertThat(session(files.afterPowerCut(random)))
                .isIn(new Outcome(0, List.of()), new Outcome(20, List.of()));
        VolumeDeletion.erase(files, "shop");
        options = PLAIN;
        assertThat(session(truncated(0, HostFiles.PAGES, HostFiles.CATALOG_A))).isEqualTo(new Outcome(0, List.of()));
    }
}
