package io.ibid.scenarios.faults;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.demo.Cable;
import io.ibid.scenarios.App;
import io.ibid.scenarios.Photos;
import io.ibid.scenarios.Sdk;
import io.ibid.scenarios.Sdks;
import io.ibid.scenarios.ShopServer;
import io.ibid.scenarios.jvm.JavaSdk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** What befalls a shared device without an operator loses no work of a native app, or lists what it has lost. */
@Tag("long")
@ParameterizedClass
@MethodSource(Sdks.EACH_NATIVE)
final class DeviceMishapsTest {
    private static final String UNDELIVERED =
            "SELECT kind, state, reason, user_id FROM system:undelivered ORDER BY kind";
    private static final int ORDERS = 200;
    private static final int BYTES_BEFORE_BREAK = 200_000;

    private final List<App> apps = new ArrayList<>();
    private ShopServer server;
    private Path photo;

    @Parameter
    Sdk sdk;

    @TempDir
    Path folder;

    @BeforeEach
    void startServer() throws IOException {
        server = new ShopServer(folder);
        photo = Photos.write(folder.resolve("pie.jpg"), 1_000_000);
    }

    @AfterEach
    void close() {
        apps.forEach(App::close);
        server.close();
    }

    @Test
    void evicted_work_arrives_with_its_photo_after_a_kill() throws Exception {
        App till = start("till");
        till.logIn("ann");
        long written = till.insertPhoto("ann", "pie", photo);
        till.write("EVICT FROM ann WHERE true", Map.of());
        till.close();

        till = start("till");
        assertThat(till.rows("SELECT * FROM ann")).isEmpty();
        till.await(UNDELIVERED, changeAndContent("waiting"));
        till.startSync("ann");
        till.awaitSynced(written);
        till.await(UNDELIVERED, List.of());
        assertThat(till.rows("SELECT * FROM ann")).isEmpty();
        till.finish();
        assertServerHasPhoto();
    }

    @Test
    void the_work_of_a_user_arrives_unseen_under_the_next_login() throws Exception {
        App till = start("till");
        till.logIn("ann");
        long ofAnn = till.insertPhoto("ann", "pie", photo);
        till.run("logout", Map.of());
        till.logIn("ben");
        assertThat(till.rows("SELECT * FROM ann")).isEmpty();
        till.await(UNDELIVERED, changeAndContent("otherUser"));
        till.close();

        till = start("till");
        till.startSync("ben");
        till.awaitSynced(till.insert("ben", Map.of("_id", "tea")));
        assertThat(onServer("ben")).containsExactly("tea");
        till.awaitSynced(ofAnn);
        till.await(UNDELIVERED, List.of());
        till.finish();
        assertServerHasPhoto();
    }

    @Test
    void all_data_passes_over_a_link_that_keeps_breaking() throws Exception {
        Map<OutputStream, Integer> passed = new ConcurrentHashMap<>();
        Cable.Passage breaking = (buffer, length, out) -> {
            if (passed.merge(out, length, Integer::sum) > BYTES_BEFORE_BREAK) {
                throw new IOException("the link has broken");
            }
            out.write(buffer, 0, length);
        };
        try (Cable cable = new Cable("uplink", server.address(), breaking)) {
            App till = start(sdk, "till", "https://" + cable.address());
            till.logIn("ann");
            insertOrders(till);
            long written = till.insertPhoto("ann", "pie", photo);
            till.startSync("ann");
            till.awaitSynced(written);
            till.finish();
            assertThat(onServer("ann")).hasSize(ORDERS + 1);

            App kitchen = start(sdk, "kitchen", "https://" + cable.address());
            kitchen.subscribe("ann");
            kitchen.startSync("ann");
            kitchen.await("SELECT _id FROM ann", Map.of("$count", ORDERS + 1L));
            kitchen.assertPhoto("SELECT * FROM ann WHERE _id = 'pie'", photo);
            assertThat(cable.links()).isGreaterThan(2 * (int) Files.size(photo) / BYTES_BEFORE_BREAK);
        }
    }

    @Test
    void a_folder_that_is_put_back_from_a_copy_merges_both_histories() throws Exception {
        String sell = "UPDATE COLLECTION ann (sold COUNTER) APPLY sold INCREMENT BY :n WHERE _id = 'stock'";
        App till = start("till");
        till.logIn("ann");
        till.insert("ann", Map.of("_id", "stock"));
        till.write(sell, Map.of("n", 1));
        till.finish();
        copy(folder.resolve("till"), folder.resolve("backup"));

        till = start("till");
        till.startSync("ann");
        till.write(sell, Map.of("n", 10));
        till.awaitSynced(till.insert("ann", Map.of("_id", "soup")));
        till.finish();
        Files.move(folder.resolve("till"), folder.resolve("discarded"));
        copy(folder.resolve("backup"), folder.resolve("till"));

        till = start("till");
        till.write(sell, Map.of("n", 100));
        long written = till.insertPhoto("ann", "pie", photo);
        till.subscribe("ann");
        till.startSync("ann");
        till.awaitSynced(written);
        String stock = "SELECT sold FROM COLLECTION ann (sold COUNTER) WHERE _id = 'stock'";
        till.await(stock, List.of(Map.of("sold", 111L)));
        till.await("SELECT _id FROM ann", Map.of("$count", 3L));
        assertThat(server.execute(stock, Map.of())).containsExactly(Map.of("sold", 111L));
        assertThat(onServer("ann")).containsExactlyInAnyOrder("pie", "soup", "stock");
        assertThat(till.rows("SELECT * FROM system:losses")).isEmpty();
        till.finish();
        assertServerHasPhoto();
    }

    @Test
    void after_a_salvage_each_order_arrives_or_is_listed_as_lost() throws Exception {
        App till = start("till");
        till.logIn("ann");
        insertOrders(till);
        till.finish();
        damageLargestFile(folder.resolve("till/ditto_store"));

        till = start("till");
        till.startSync("ann");
        till.awaitSynced(till.insert("ann", Map.of("_id", (long) ORDERS)));
        List<Object> lost = ids(
                till.rows("SELECT document_id AS _id FROM system:losses WHERE was_undelivered AND collection = 'ann'"));
        assertThat(lost).hasSizeBetween(1, ORDERS / 10);
        assertThat(Stream.concat(onServer("ann").stream(), lost.stream()))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(0, ORDERS).boxed().toList());
        till.finish();
    }

    private App start(String name) throws Exception {
        return start(sdk, name, server.url());
    }

    private App start(Sdk language, String name, String url) throws Exception {
        apps.add(new App(language.driver(), folder.resolve(name), App.serverOptions(url, server.caFile())));
        return apps.getLast();
    }

    /** Inserts orders whose notes do not compress. */
    private static void insertOrders(App till) {
        SplittableRandom random = new SplittableRandom(1);
        for (long id = 0; id < ORDERS; id++) {
            byte[] note = new byte[2_000];
            random.nextBytes(note);
            till.insert("ann", Map.of("_id", id, "note", note));
        }
    }

    private static List<Map<String, String>> changeAndContent(String reason) {
        return Stream.of("change", "content")
                .map(kind -> Map.of("kind", kind, "state", "hidden", "reason", reason, "user_id", "ann"))
                .toList();
    }

    private List<Object> onServer(String collection) {
        return ids(server.execute("SELECT _id FROM " + collection, Map.of()));
    }

    private static List<Object> ids(List<Map<String, Object>> rows) {
        return rows.stream().map(row -> row.get("_id")).toList();
    }

    private void assertServerHasPhoto() throws Exception {
        App office = start(new JavaSdk(), "office", server.url());
        office.subscribe("ann");
        office.startSync("manager");
        office.assertPhoto("SELECT * FROM ann WHERE _id = 'pie'", photo);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /** Overwrites more bytes than the store can correct. */
    private static void damageLargestFile(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            Path table = files.filter(file -> file.toString().endsWith(".table"))
                    .max(Comparator.comparing(file -> file.toFile().length()))
                    .orElseThrow();
            try (FileChannel bytes = FileChannel.open(table, WRITE)) {
                bytes.write(ByteBuffer.allocate(64), bytes.size() / 2);
            }
        }
    }
}
