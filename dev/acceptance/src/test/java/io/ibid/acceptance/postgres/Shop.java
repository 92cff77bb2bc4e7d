package io.ibid.acceptance.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.cli.Main;
import io.ibid.cli.demo.Cable;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.testbed.Fields;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A new database in PostgreSQL, its connector, and devices. The connector's role is no superuser, and reaches
 * PostgreSQL through a {@link #link} that can be cut. The servers are the caller's.
 */
final class Shop implements AutoCloseable {
    /** The option with which a server process admits the shop's devices, which log in as guests. */
    static final String GUEST_TOKEN =
            "--dev-token=" + DevelopmentTokenFile.ofThisProcess().provide();

    static final String REJECTIONS = "connector_rejections";

    private static final List<String> TABLES = List.of("orders", "stock", "products", "receipts");
    private static final String SCHEMA = """
            CREATE TABLE orders (id text PRIMARY KEY, state text, note text);
            CREATE TABLE stock (id text PRIMARY KEY, shelf bigint NOT NULL, note text);
            CREATE TABLE products (id text PRIMARY KEY, name text, price integer CONSTRAINT no_refund CHECK (price >= 0));
            CREATE TABLE receipts (id text PRIMARY KEY);
            CREATE FUNCTION capitals() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.name = upper(NEW.name); RETURN NEW; END';
            CREATE TRIGGER capitals BEFORE INSERT OR UPDATE ON products FOR EACH ROW EXECUTE FUNCTION capitals();
            """;
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** The name of both the database and the connector. */
    final String name = "shop" + COUNT.incrementAndGet();

    final LocalPostgres postgres;
    final Cable link;
    private final Fixture peers = new Fixture();
    private final List<Member> devices = new ArrayList<>();
    private List<String> serverUrls;

    /** @param serverUrls devices dial all of them, and commands go to the first */
    Shop(LocalPostgres postgres, List<String> serverUrls) {
        this.postgres = postgres;
        this.serverUrls = serverUrls;
        link = new Cable(name, "127.0.0.1:" + postgres.port());
        postgres.sql("postgres", "CREATE DATABASE " + name);
        sql(SCHEMA);
    }

    /** Starts a PostgreSQL with the role {@code ibid}. Only a power cut would need its fsyncs. */
    static LocalPostgres startPostgres() {
        Programs.require("postgres", LocalPostgres.find());
        LocalPostgres postgres =
                LocalPostgres.create("fsync=off", "deadlock_timeout=100ms", "max_replication_slots=30");
        postgres.sql("postgres", "CREATE ROLE ibid LOGIN REPLICATION PASSWORD '" + postgres.password() + "'");
        return postgres;
    }

    /** Runs the SQL of {@code connectors setup}, and then {@code connectors create}. */
    void connect(String... options) {
        List<String> tables = TABLES.stream().map(table -> "--table=" + table).toList();
        sql(ibid(Stream.concat(Stream.of("connectors", "setup", name), tables.stream())));
        List<String> create = new ArrayList<>(List.of("connectors", "create", name, "--counter=stock.shelf"));
        create.add("--postgres=postgresql://ibid@" + link.address() + "/" + name);
        create.add("--password-file=" + postgres.passwordFile());
        create.addAll(tables);
        create.addAll(List.of(options));
        administer(create.toArray(String[]::new));
    }

    /** Runs a command at the server, and returns its output. */
    String administer(String... arguments) {
        return ibid(Stream.concat(
                Stream.of(arguments), Stream.of("--url=" + serverUrls.getFirst(), "--api-key=" + Fixture.KEY)));
    }

    static String ibid(Stream<String> arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(new PrintWriter(out), new PrintWriter(err), arguments.toArray(String[]::new));
        assertThat(code).as("%s%s", out, err).isZero();
        return out.toString();
    }

    Value.Struct status() {
        return (Value.Struct) Json.parse(administer("connectors", "show", name, "--format=json"));
    }

    /** Waits until the connector has halted, and returns what it says. */
    String awaitHalt() {
        return Json.write(waiting()
                .untilValue(this::status, status -> Fields.text(status, "state").equals("halted")));
    }

    List<String> sql(String script) {
        return postgres.sql(name, script);
    }

    /** Adds a device that subscribes to everything, and is online. */
    Member addDevice() {
        Member device = peers.peer("till-" + (devices.size() + 1));
        TABLES.forEach(table -> device.subscribe("SELECT * FROM " + table));
        device.subscribe("SELECT * FROM " + REJECTIONS);
        devices.add(device);
        goOnline(device);
        return device;
    }

    void useServers(List<String> urls) {
        serverUrls = urls;
    }

    void goOnline(Member device) {
        if (!device.database.sync().isActive()) {
            serverUrls.forEach(url -> device.database.sync().logins().useAsGuest(ServerAddress.parse(url)));
            device.database.sync().start(List.of(), serverUrls);
        }
    }

    void goOffline(Member device) {
        device.database.sync().stop();
    }

    /** Waits until a server has all that the device has written. */
    void awaitDelivery(Member device) {
        long commit = device.database.publishedCommit();
        waiting().untilTrue(() -> device.database.sync().hasArrived(commit, null));
    }

    /** Waits until a query of the device returns exactly this document. */
    void awaitDocument(Member device, String query, String json) {
        waiting().untilValue(() -> device.execute(query), List.of(Json.parse(json))::equals);
    }

    /**
     * Brings all devices online, and waits until their changes have reached PostgreSQL and every row equals its
     * document on each of them. A last receipt of each device shows that its earlier changes have passed.
     */
    void settle() {
        for (Member device : devices) {
            goOnline(device);
            awaitDelivery(device);
            String receipt = "last-" + UUID.randomUUID();
            device.execute("INSERT INTO receipts DOCUMENTS ({'_id': '" + receipt + "'})");
            waiting()
                    .untilValue(
                            () -> sql("SELECT 1 FROM receipts WHERE id = '" + receipt + "'"), rows -> !rows.isEmpty());
        }
        waiting().untilValue(this::differences, List::isEmpty);
    }

    /** Returns the rejections of one document, as a device sees them. */
    static List<Value.Struct> rejections(Member device, String collection, String id) {
        return device.execute(
                "SELECT * FROM %s WHERE _id.collection = '%s' AND _id.id = '%s'".formatted(REJECTIONS, collection, id));
    }

    Wait waiting() {
        return Wait.explained(this::status).everyMs(200);
    }

    private List<String> differences() {
        List<String> differences = new ArrayList<>();
        for (String table : TABLES) {
            Map<String, Value.Struct> rows =
                    byId(sql("SELECT to_jsonb(t) - 'id' || jsonb_build_object('_id', id) FROM " + table + " t").stream()
                            .map(row -> (Value.Struct) Json.parse(row)));
            for (Member device : devices) {
                Map<String, Value.Struct> documents = byId(device.execute("SELECT * FROM " + table).stream());
                Stream.concat(rows.keySet().stream(), documents.keySet().stream())
                        .distinct()
                        .filter(id -> !rows.containsKey(id) || !rows.get(id).equals(documents.get(id)))
                        .forEach(id -> differences.add("%s has the row %s, and till-%d the document %s"
                                .formatted(table, rows.get(id), devices.indexOf(device) + 1, documents.get(id))));
            }
        }
        return differences;
    }

    /** Leaves out the nulls, since a missing field equals NULL. */
    private static Map<String, Value.Struct> byId(Stream<Value.Struct> structs) {
        Map<String, Value.Struct> byId = new TreeMap<>();
        structs.forEach(struct -> {
            Value.Struct.Builder present = Value.Struct.builder();
            for (int field = 0; field < struct.size(); field++) {
                if (!struct.value(field).equals(Value.NULL)) {
                    present.put(struct.name(field), struct.value(field));
                }
            }
            byId.put(Fields.text(struct, "_id"), present.build());
        });
        return byId;
    }

    @Override
    public void close() throws Exception {
        peers.close();
        link.close();
    }
}
