package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.acceptance.Launched;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.cli.Main;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.Json;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Two peers without a schema write random values, one of them while it is offline. Every result at a third peer, which
 * has a schema, fits the generated JSON Schema, and equals the result without indexes.
 */
final class SchemaPeersTest {
    private static final SchemaRegistry VALIDATORS =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

    private static final String SCHEMA = """
            COLLECTION work (
              _id (job INTEGER REQUIRED), status STRING REQUIRED CHECK (status = 'open'), serial INTEGER, price NUMBER,
              urgent BOOLEAN, hash BINARY, minutes COUNTER, balance PN_COUNTER, photo ATTACHMENT, anything REGISTER,
              tags ARRAY OF STRING, parts ARRAY (n INTEGER REQUIRED), spot REGISTER (x NUMBER REQUIRED, y NUMBER),
              site (city STRING REQUIRED, floor INTEGER, visits COUNTER), rooms MAP OF (area NUMBER), extra MAP,
              items LIST (text STRING REQUIRED, ok BOOLEAN, photo ATTACHMENT), steps LIST OF STRING)""";

    private static final FieldShape WORK = Schemas.parse(SCHEMA).collections().get("work");

    private static final List<String> INDEXED = List.of(
            "status",
            "serial",
            "price",
            "urgent",
            "minutes",
            "anything",
            "tags",
            "spot.y",
            "site.floor",
            "rooms.a.area");

    private static final List<String> CONDITIONS =
            List.of("= 1", "> 0", "IN ('done', true, 0.5, 2)", "!= 'open'", "IS NULL", "IS MISSING", "IS NOT MISSING");

    private static final Logger WARNINGS = (Logger) LoggerFactory.getLogger("io.ibid.statements");

    @TempDir
    private Path folder;

    /** Nearly every query of this test warns of hidden values. */
    @BeforeAll
    static void muteWarnings() {
        WARNINGS.setLevel(Level.ERROR);
    }

    @AfterAll
    static void restoreWarnings() {
        WARNINGS.setLevel(null);
    }

    @Test
    void peers_of_this_build_cannot_break_the_types() throws Exception {
        run(Launched.CLASS_PATH, 1);
    }

    @Test
    @Tag("long")
    void a_peer_of_an_earlier_release_cannot_break_the_types() throws Exception {
        run(ReleasedBuild.V0_6_0.classPath(), 12);
    }

    @Test
    void the_json_schema_validates_collections_of_any_name() {
        Path shapes = Checkout.ROOT.resolve("cli/src/test/resources/io/ibid/cli/types/shapes.dql");
        String all = jsonSchema(shapes);
        Schema draft = VALIDATORS.getSchema(SchemaLocation.of(SpecificationVersion.DRAFT_2020_12.getDialectId()));
        assertThat(draft.validate(all, InputFormat.JSON)).isEmpty();
        for (String text :
                List.of(all, jsonSchema(shapes, "--collection=2/~ %+#"), jsonSchema(shapes, "--collection=注文"))) {
            Schema validator = VALIDATORS.getSchema(text);
            assertThat(validator.validate("{\"_id\": 1, \"a\": null}", InputFormat.JSON))
                    .isEmpty();
            assertThat(List.of("{}", "{\"_id\": 1, \"a\": 1}", "{\"_id\": 1, \"b\": 1}"))
                    .noneMatch(
                            wrong -> validator.validate(wrong, InputFormat.JSON).isEmpty());
        }
    }

    private static String jsonSchema(Path file, String... options) {
        StringWriter out = new StringWriter();
        String[] words = Stream.concat(Stream.of("types", file.toString(), "--json-schema"), Stream.of(options))
                .toArray(String[]::new);
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(out), words))
                .as("%s", out)
                .isZero();
        return out.toString();
    }

    private void run(String relayBuild, int rounds) throws Exception {
        Schema validator = VALIDATORS.getSchema(jsonSchema(Files.writeString(folder.resolve("schema.dql"), SCHEMA)));
        try (Child relay = Child.startBuild(
                        relayBuild,
                        "relay",
                        folder,
                        "peer",
                        "--data=" + folder.resolve("relay"),
                        "--http=127.0.0.1:0",
                        "--listen=127.0.0.1:0",
                        "--api-key=" + Child.API_KEY,
                        "--subscribe=SELECT * FROM work");
                Ditto writer = open("writer", relay);
                Ditto reader = open("reader", relay)) {
            relay.http().require("ALTER SYSTEM SET hide_husked_documents = true"); // 0.6.0 shows husks by default
            reader.store.execute("ALTER SYSTEM SET schema = :text", Map.of("text", SCHEMA));
            for (String path : INDEXED) {
                reader.store.execute("CREATE INDEX `by " + path + "` ON work (" + path + ")");
            }
            AtomicReference<List<String>> observed = new AtomicReference<>();
            reader.store.registerObserver("SELECT * FROM work ORDER BY _id", result -> observed.set(json(result)));
            reader.sync.start();
            for (int seed = 0; seed < rounds; seed++) {
                writeConcurrently(new CarelessWriter(seed, WORK), relay, writer);
                awaitEqual(relay, writer, reader);
                List<String> all = rows(reader, "SELECT * FROM work ORDER BY _id");
                assertFit(validator, all);
                Wait.untilAsserted(() -> assertThat(observed.get()).isEqualTo(all));
                INDEXED.forEach(path -> compareWithScans(reader, path, Set.copyOf(all)));

                assertThat(WORK.fields().keySet())
                        .as("every field is read")
                        .allMatch(name -> all.toString().contains('"' + name + "\":"));
                assertThat(rows(writer, "SELECT * FROM work"))
                        .hasSizeGreaterThan(all.size())
                        .anyMatch(row ->
                                !validator.validate(row, InputFormat.JSON).isEmpty());
            }
        }
    }

    private Ditto open(String name, Child relay) {
        Ditto peer = DittoFactory.create(new DittoConfig.Builder("demo")
                .persistenceDirectory(folder.resolve(name).toString())
                .build());
        peer.updateTransportConfig(config -> {
            config.setAllPeerToPeerEnabled(false);
            config.connect().addTcpServers(relay.peerAddress());
        });
        peer.sync.registerSubscription("SELECT * FROM work");
        return peer;
    }

    private static void writeConcurrently(CarelessWriter statements, Child relay, Ditto writer) throws IOException {
        writer.sync.stop();
        for (int i = 0; i < 60; i++) {
            relay.http().require(statements.statement());
            writer.store.execute(statements.statement());
        }
        writer.sync.start();
    }

    private static void awaitEqual(Child relay, Ditto writer, Ditto reader) {
        String stored = "w.*, field_types(w) AS types FROM work w ORDER BY _id";
        Wait.untilAsserted(() -> assertThat(rows(reader, "SELECT " + DeclaredSchema.UNDECLARED + stored))
                .isEqualTo(rows(writer, "SELECT " + stored))
                .isEqualTo(relay.http().require("SELECT " + stored).items().stream()
                        .map(Json::write)
                        .toList()));
    }

    private static void compareWithScans(Ditto reader, String path, Set<String> validated) {
        assertThat(rows(reader, "EXPLAIN SELECT * FROM work WHERE " + path + " = 1")
                        .toString())
                .contains("by " + path);
        for (String condition : CONDITIONS) {
            String where = "WHERE " + path + " " + condition;
            assertThat(validated).containsAll(equalToScan(reader, "*", where + " ORDER BY _id"));
            equalToScan(reader, "_id, " + path, where + " ORDER BY _id");
            equalToScan(reader, "COUNT(*)", where);
        }
        assertThat(validated).containsAll(equalToScan(reader, "*", "ORDER BY " + path + ", _id LIMIT 9"));
        equalToScan(reader, "_id, " + path, "ORDER BY " + path + " DESC, _id DESC LIMIT 9 OFFSET 2");
    }

    private static List<String> equalToScan(Ditto reader, String projection, String rest) {
        String select = "SELECT " + projection + " FROM work ";
        List<String> rows = rows(reader, select + rest);
        assertThat(rows).as(select + rest).isEqualTo(rows(reader, select + "USE INDEX '' " + rest));
        return rows;
    }

    private static void assertFit(Schema validator, List<String> rows) {
        rows.forEach(row ->
                assertThat(validator.validate(row, InputFormat.JSON)).as(row).isEmpty());
    }

    private static List<String> rows(Ditto peer, String query) {
        return json(peer.store.execute(query));
    }

    private static List<String> json(DittoQueryResult result) {
        return result.getItems().stream().map(item -> item.getJsonString()).toList();
    }
}
