package io.ibid.postgres.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import java.sql.SQLException;
import java.util.List;

/** Short stories on tables of their own, which run amid the daily work. Each checks its outcome, so no other oracle does. */
record ModelEpisodes(ModelWorld world, ModelStore server, List<ModelDevice> devices, ModelEpisodes.Day day) {
    static final String SQL = """
            CREATE TABLE trips (flight text, id int, total int, PRIMARY KEY (flight, id));
            CREATE TABLE legs (flight text, id int, trip int, price int, PRIMARY KEY (flight, id),
                               FOREIGN KEY (flight, trip) REFERENCES trips);
            CREATE FUNCTION adds_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                IF NEW.total IS DISTINCT FROM (SELECT sum(price) FROM public.legs WHERE (flight, trip) = (NEW.flight, NEW.id))
                THEN RAISE 'the total does not match the legs'; END IF;
                RETURN NULL;
            END $$;
            CREATE CONSTRAINT TRIGGER adds_up AFTER INSERT ON trips INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION adds_up();
            CREATE TABLE visits (id int PRIMARY KEY, name text, paid boolean NOT NULL DEFAULT false, note text);
            CREATE TABLE bins (id int PRIMARY KEY, note text);
            INSERT INTO bins VALUES (1, 'first');
            """;

    /** Selects the rejections of all other tables. */
    static final String ELSEWHERE = "_id.collection NOT IN ('trips', 'legs', 'visits', 'bins')";

    /** What goes on around an episode. */
    interface Day {
        /** Lets the daily work continue for a while, and then lets the connector catch up with these devices. */
        void settle(List<ModelDevice> writers) throws SQLException, InterruptedException;
    }

    /** A trip and its legs are valid only together, and reach the server in one merge. */
    void insertWithCompositeKeys() throws SQLException, InterruptedException {
        ModelDevice device = world.pick(devices);
        day.settle(List.of(device));
        int trip = world.schema().fresh();
        int legs = 1 + world.random().nextInt(3);
        world.oracle().onStep("device " + device.number() + " inserts the trip " + trip + " after its legs");
        for (int leg = 0; leg < legs; leg++) {
            device.store()
                    .execute("INSERT INTO legs DOCUMENTS ({'_id': {'flight': 'f', 'id': %d}, 'trip': %d, 'price': 1})"
                            .formatted(world.schema().fresh(), trip));
        }
        device.store()
                .execute("INSERT INTO trips DOCUMENTS ({'_id': {'flight': 'f', 'id': %d}, 'total': %d})"
                        .formatted(trip, legs));
        day.settle(List.of(device));

        assertThat(world.postgres().sql("SELECT total FROM trips WHERE id = " + trip))
                .as("the valid trip %d", trip)
                .containsExactly(String.valueOf(legs));
    }

    /** An upsert crosses the deletion of its row, which must then be whole or absent. */
    void upsertBesideDeletion() throws SQLException, InterruptedException {
        day.settle(List.of());
        int id = world.schema().fresh();
        world.transact("INSERT INTO visits VALUES (" + id + ", 'Kim', true, 'old')", ids -> {});
        day.settle(List.of());
        devices.forEach(device -> device.sync(false));
        String fields = world.pick(List.of("", "", "'name': 'Kim', 'paid': true, "));
        devices.getFirst()
                .execute("INSERT INTO visits DOCUMENTS ({'_id': %d, %s'note': 'new'}) ON ID CONFLICT DO %s"
                        .formatted(id, fields, world.pick(List.of("UPDATE", "UPDATE", "UPDATE_LOCAL_DIFF"))));
        if (world.oneIn(2)) {
            devices.getLast().execute("DELETE FROM visits WHERE _id = " + id);
        } else {
            world.transact("DELETE FROM visits WHERE id = " + id, ids -> {});
        }
        day.settle(world.oneIn(2) ? List.of() : devices);
        day.settle(devices);

        assertThat(world.postgres().sql("SELECT concat(name, paid, note) FROM visits WHERE id = " + id))
                .as("the visit %d", id)
                .isSubsetOf("Kimtnew");
    }

    /** A dump replaces one table after delivered writes, which must then be listed. */
    void restoreOneTable() throws SQLException, InterruptedException {
        ModelDevice device = world.pick(devices);
        day.settle(List.of());
        device.sync(false);
        world.transact("CREATE TABLE dump AS TABLE bins", ids -> {});
        int id = world.oneIn(2) ? 1 : world.schema().fresh();
        String note = "v" + world.schema().fresh();
        device.execute(
                "INSERT INTO bins DOCUMENTS ({'_id': %d, 'note': '%s'}) ON ID CONFLICT DO UPDATE".formatted(id, note));
        day.settle(List.of(device));
        world.transact(
                "DROP TABLE bins; ALTER TABLE dump RENAME TO bins; ALTER TABLE bins ADD PRIMARY KEY (id)", ids -> {});
        world.oracle().onMigration();
        day.settle(List.of());

        assertThat(server.query("SELECT `values`.note AS note FROM connector_rejections WHERE _id.collection = 'bins'"))
                .as("the rejections of the restored table")
                .containsOnlyOnce(Value.Struct.EMPTY.with("note", Value.of(note)));
    }
}
