package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers complete although no session, or no process of the receiver, lasts for more than a small part of them. */
@Tag("slow")
class ProgressTest extends SessionFixture {
    private static final String OPEN = "SELECT * FROM `orders` WHERE `open` = 1";
    private static final String ALL = "SELECT * FROM `orders`";
    private static final int BYTES_PER_SECOND = 2_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private String query = OPEN;
    private int sessionBytes = 10_000;

    @BeforeEach
    void start() {
        lab = Lab.slow(BYTES_PER_SECOND);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
    }

    private String text(int chars) {
        byte[] noise = new byte[chars * 3 / 4];
        random.nextBytes(noise);
        return Base64.getUrlEncoder().encodeToString(noise);
    }

    private List<String> insert(int count, int open, int perTransaction) {
        List<String> ids = Stream.generate(() -> text(16)).limit(count).toList();
        for (int from = 0; from < count; from += perTransaction) {
            List<String> part = ids.subList(from, from + perTransaction);
            lab.write(server, t -> part.forEach(id -> Lab.insert(t, "orders", id, "open", open, "text", text(16))));
        }
        return ids;
    }

    private void setOpen(List<String> ids, int open) {
        lab.write(server, t -> ids.forEach(id -> Lab.set(t, "orders", id, "open", open)));
    }

    private BooleanSupplier shows(List<String> ids, int open) {
        return () -> ids.stream()
                .allMatch(id -> Lab.field(device, "orders", id, "open").equals(String.valueOf(open)));
    }

    private void startDevice() {
        lab.start(device, List.of(), query);
    }

    private void runSession(long ms, Runnable end) {
        lab.sent.clear();
        Lab.process(device).database().sync().connect(server.address());
        lab.run(ms);
        assertThat(lab.labels()).doesNotContain("ERROR");
        end.run();
        lab.run(100);
    }

    private void sync() {
        runSession(2_000_000, this::breakLink);
    }

    private void breakLink() {
        lab.network.resetOne();
        Lab.process(device).database().sync().disconnect(server.address());
    }

    private void killDevice() {
        device.die(false);
        startDevice();
    }

    private void awaitWithin(int sessionsMax, Runnable end, BooleanSupplier condition) {
        for (int sessions = 0; !condition.getAsBoolean(); sessions++) {
            assertThat(sessions).as("sessions").isLessThan(sessionsMax);
            runSession(1_000L * sessionBytes / BYTES_PER_SECOND, end);
        }
    }

    // ---- lists that are longer than a session

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void departures_arrive_although_no_session_carries_the_filter_of_held_documents(boolean isBackfill) {
        int scale = Boolean.getBoolean("ibid.long") ? 6 : 1;
        sessionBytes *= scale;
        List<String> held = insert(9_000 * scale, 1, 1_000);
        startDevice();
        sync();
        if (isBackfill) {
            parkAndSubscribeAgain();
        }
        for (int part = 0; part < 3; part++) {
            insert(1_000 * scale, 0, 100);
            setOpen(held.subList(100 * part, 100 * part + 100), 0);
        }
        awaitWithin(8, this::breakLink, shows(held.subList(0, 300), 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void documents_enter_a_query_although_no_session_carries_the_list_of_those_needed(boolean isBackfill) {
        List<String> closed = insert(1_000, 0, 100);
        startDevice();
        sync();
        if (isBackfill) {
            parkAndSubscribeAgain();
        }
        setOpen(closed, 1);
        runSession(0, () -> {
            while (!lab.labels().contains("NEED")) {
                assertThat(lab.sent).hasSizeLessThan(1_000);
                lab.run(100);
            }
            breakLink();
        });
        awaitWithin(30, this::breakLink, shows(closed, 1));
    }

    private void parkAndSubscribeAgain() {
        lab.unsubscribe(device, OPEN);
        lab.subscribe(device, CARS);
        insertCars(server, 1);
        sync();
        lab.subscribe(device, OPEN);
    }

    // ---- anti-entropy

    @ParameterizedTest
    @CsvSource({"1, 10", "2, 10", "2, 2000", "100, 10"})
    void anti_entropy_repairs_more_than_a_session_carries(int lostOneIn, int perTransaction) {
        query = ALL;
        sessionBytes = 30_000;
        insert(10, 1, 10);
        List<String> all = insert(2_000, 1, perTransaction);
        startDevice();
        sync();
        stayAwayAndLose(IntStream.range(0, all.size() / lostOneIn)
                .mapToObj(i -> all.get(i * lostOneIn))
                .toList());
        awaitWithin(25, this::breakLink, shows(all, 1));
        awaitWithin(
                5,
                this::breakLink,
                () -> !lab.labels().contains("RECON") && !lab.labels().contains("CHUNK"));
    }

    @Test
    void anti_entropy_updates_more_unselected_copies_than_a_session_can_name() {
        sessionBytes = 18_000;
        List<String> all = insert(1_500, 1, 100);
        startDevice();
        sync();
        setOpen(all, 0);
        sync();
        setOpen(all, 2);
        sync();
        stayAwayAndLose(List.of());
        awaitWithin(22, this::breakLink, shows(all, 2));
    }

    /** The device's disk loses the documents, while its resume token still covers them. */
    private void stayAwayAndLose(List<String> ids) {
        Batch batch = new Batch();
        try (Published state = Lab.process(device).database().published()) {
            int orders = state.image().collection("orders");
            for (String name : ids) {
                DocumentId id = DocumentId.of(Value.of(name));
                batch.remove(Keys.document(orders, id));
                batch.removeOnce(Keys.change(
                        orders, state.record(new DocumentKey("orders", id)).commit(), id));
            }
        }
        device.die(false);
        server.die(false);
        device.disk().write(batch);
        device.disk().sync();
        lab.run(TimeUnit.DAYS.toMillis(2));
        lab.start(server, List.of());
        startDevice();
    }

    // ---- restarts

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_transaction_reaches_a_device_that_is_killed_every_few_seconds(boolean isBackfill) {
        insert(1, 1, 1);
        startDevice();
        if (!isBackfill) {
            sync();
        }
        List<String> all = insert(1_000, 1, 1_000);
        awaitWithin(10, this::killDevice, () -> all.stream().anyMatch(id -> Lab.knows(device, "orders", id)));
        assertThat(shows(all, 1).getAsBoolean()).isTrue();
        sync();
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    @Test
    void a_large_document_reaches_a_device_that_is_killed_every_few_seconds() {
        sessionBytes = 20_000;
        String text = text(100_000);
        lab.write(server, t -> Lab.insert(t, "orders", "large", "open", 1, "text", text));
        startDevice();
        awaitWithin(10, this::killDevice, shows(List.of("large"), 1));
        assertThat(Lab.field(device, "orders", "large", "text")).isEqualTo(text);
        sync();
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    @Test
    void a_fast_backfill_is_saved_only_once_it_has_lasted_two_seconds() {
        lab = Lab.slow(1_000_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        List<String> all = Stream.generate(() -> text(16)).limit(600).toList();
        lab.write(server, t -> all.forEach(id -> Lab.insert(t, "orders", id, "open", 1, "text", text(10_000))));
        startDevice();

        runSession(1_500, this::killDevice);
        assertThat(savedBytes()).isZero();
        runSession(3_000, this::killDevice);
        assertThat(savedBytes()).isBetween(2_500_000L, 3_000_000L);
        runSession(3_000, this::killDevice);
        runSession(3_000, this::killDevice);
        assertThat(shows(all, 1).getAsBoolean()).isTrue();
    }

    private long savedBytes() {
        long bytes = 0;
        try (Snapshot disk = device.disk().snapshot();
                Cursor blocks = disk.scan(Keys.savedBlock(0, 0), Keys.savedBlock(Long.MAX_VALUE, 0), false)) {
            while (blocks.next()) {
                bytes += blocks.value().length;
            }
        }
        return bytes;
    }

    /** Leaves a part of a transaction saved on the device, which is down. */
    private List<String> saveAPart() {
        List<String> all = insert(1_000, 1, 1_000);
        startDevice();
        runSession(5_000, () -> {
            assertThat(Lab.process(device).stagedBytes()).isPositive();
            device.die(true);
        });
        try (Snapshot disk = device.disk().snapshot()) {
            assertThat(Check.run(disk)).isEmpty();
        }
        return all;
    }

    @Test
    void saved_changes_of_a_senders_former_store_are_discarded() {
        List<String> all = saveAPart();
        Batch lostRow = new Batch();
        lostRow.remove(Keys.acknowledgement(server.peerKey().bytes()));
        device.disk().write(lostRow);
        server.die(false);
        server.restore(server.disk().copy(1), true);
        lab.start(server, List.of());
        startDevice();
        sync();
        assertThat(shows(all, 1).getAsBoolean()).isTrue();
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    @Test
    void saved_changes_expire_after_a_day() {
        saveAPart();
        startDevice();
        lab.run(TimeUnit.HOURS.toMillis(25));
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    @Test
    void saved_changes_that_cannot_be_read_are_received_again() {
        List<String> all = saveAPart();
        Batch damage = new Batch();
        try (Snapshot disk = device.disk().snapshot();
                Cursor blocks = disk.scan(Keys.savedBlock(0, 0), Keys.savedBlock(Long.MAX_VALUE, 0), false)) {
            while (blocks.next()) {
                damage.put(blocks.key(), new byte[] {0, 99});
            }
        }
        device.disk().write(damage);
        lab.start(device, List.of(server), query);
        lab.run(60_000);
        assertThat(shows(all, 1).getAsBoolean()).isTrue();
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    // ---- a disk quota

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletions_make_space_for_the_inserts_before_them(boolean deletesTheInserts) {
        List<String> old = insert(20, 1, 20);
        startDevice();
        sync();
        Lab.process(server).database().writer().quota().setLimit(1);
        List<String> added = Stream.generate(() -> text(16)).limit(10).toList();
        lab.write(device, t -> added.forEach(id -> Lab.insert(t, "orders", id, "open", 1, "text", text(16))));
        lab.write(device, t -> Lab.delete(t, "orders", old.getFirst()));
        Lab.process(device).database().sync().connect(server.address());
        lab.run(45_000);
        assertThat(added).as("the unit adds more than it frees").noneMatch(id -> Lab.knows(server, "orders", id));

        lab.write(
                device,
                t -> (deletesTheInserts ? added : old.subList(1, 12)).forEach(id -> Lab.delete(t, "orders", id)));
        lab.run(45_000);
        assertThat(added).allMatch(id -> Lab.knows(server, "orders", id));
        assertThat(Lab.field(server, "orders", old.getFirst(), "open")).isEqualTo("nothing");
    }
}
