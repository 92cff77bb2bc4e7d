package io.ibid.cli.demo;

import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.JvmMachine;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.PublicRadio;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testbed.radio.SimulatedAdapter;
import io.ibid.testbed.radio.SimulatedAir;
import java.util.List;

/** A flight attendant's tablet: a peer whose only transport is a simulated radio. Thread-safe. */
final class Attendant {
    private static final int SHOWN_ORDERS = 100;

    /** A position in metres from the nose, and from the middle of the cabin. */
    record Position(double x, double y) {}

    private final String name;
    private final Position station;
    private final OpenDatabase database;
    private final SimulatedAdapter adapter;
    private volatile Position position;

    Attendant(String name, Position station, OpenDatabase database, SimulatedAir air) {
        this.name = name;
        this.station = station;
        this.position = station;
        this.database = database;
        this.adapter = air.add(station.x(), station.y());
    }

    void startSync() {
        database.mesh().introduce(JvmMachine.described(name, "{\"radio\":\"simulated\"}"));
        database.subscribe("SELECT * FROM orders", Value.Struct.EMPTY);
        database.sync().setRadio(PublicRadio.adapt(adapter));
        database.sync().setRadioEnabled(RadioKind.BLUETOOTH, true);
        database.sync().start(List.of(), List.of());
    }

    String name() {
        return name;
    }

    OpenDatabase database() {
        return database;
    }

    Position station() {
        return station;
    }

    Position position() {
        return position;
    }

    synchronized void moveTo(Position target) {
        position = target;
        adapter.moveTo(target.x(), target.y());
    }

    PresenceGraph graph() {
        return database.mesh().graph();
    }

    long sentBytes() {
        return adapter.sentBytes();
    }

    void takeOrder(String seat, String item) {
        Value order = Value.Struct.builder()
                .put("seat", Value.of(seat))
                .put("item", Value.of(item))
                .put("takenBy", Value.of(name))
                .put("takenAt", Value.of(System.currentTimeMillis()))
                .put("served", Value.FALSE)
                .build();
        write("INSERT INTO orders DOCUMENTS (:value)", order);
    }

    /** Marks an order as served. Returns false if this tablet lacks the order. */
    boolean tryServe(Value id) {
        return write("UPDATE orders SET served = true WHERE _id = :value", id);
    }

    /** Returns the newest orders on this tablet, newest first. */
    List<Value.Struct> orders() {
        String query = "SELECT * FROM orders ORDER BY takenAt DESC, _id LIMIT " + SHOWN_ORDERS;
        try (Execution result = database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream().map(ResultRow::value).toList();
        }
    }

    /** Runs a mutation, and returns whether it has changed a document. */
    private boolean write(String statement, Value value) {
        Value.Struct arguments = Value.Struct.builder().put("value", value).build();
        try (Execution result = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
            return !result.mutatedIds().isEmpty();
        }
    }
}
