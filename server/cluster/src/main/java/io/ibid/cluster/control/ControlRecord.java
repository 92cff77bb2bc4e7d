package io.ibid.cluster.control;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.Optional;

/** A record of the control topic: a CBOR map with a {@code type}. Applying a record a second time changes nothing. */
public sealed interface ControlRecord {
    /**
     * Creates a database, unless its id is in use.
     *
     * @param topic holds the database's log, and distinguishes it from earlier databases with this id
     * @param keyFiles the bytes of the device key and the CA, by file name
     */
    record Create(String id, String topic, Value.Struct keyFiles) implements ControlRecord {
        /** Omits the keys, which are secret. */
        @Override
        public String toString() {
            return "Create[" + id + ", " + topic + "]";
        }
    }

    record Drop(String topic) implements ControlRecord {}

    /** Sets the operator key, if the current one has the previous generation. The first generation is 1. */
    record OperatorKey(long generation, Value.Binary hash) implements ControlRecord {}

    /** Sets a value that never changes. The record has no effect if the value is already set. */
    record Constant(String name, String value) implements ControlRecord {}

    /**
     * Stops a database on all servers until a {@link Replace}, because a replica has found that its log has lost
     * records.
     *
     * @param server the name and the URL of that replica's server
     * @param offset how far that replica had read
     */
    record Halt(String topic, String server, long offset, String reason) implements ControlRecord {}

    /** Continues a database in another topic, which holds the history that an operator has chosen. */
    record Replace(String topic, String successor) implements ControlRecord {}

    default byte[] encode() {
        Value.Struct.Builder map = Value.Struct.builder();
        switch (this) {
            case Create(String id, String topic, Value.Struct keyFiles) ->
                map.put("type", Value.of("create"))
                        .put("id", Value.of(id))
                        .put("topic", Value.of(topic))
                        .put("keyFiles", keyFiles);
            case Halt(String topic, String server, long offset, String reason) ->
                map.put("type", Value.of("halt"))
                        .put("topic", Value.of(topic))
                        .put("server", Value.of(server))
                        .put("offset", Value.of(offset))
                        .put("reason", Value.of(reason));
            case Replace(String topic, String successor) ->
                map.put("type", Value.of("replace"))
                        .put("topic", Value.of(topic))
                        .put("successor", Value.of(successor));
            case Drop(String topic) -> map.put("type", Value.of("drop")).put("topic", Value.of(topic));
            case OperatorKey(long generation, Value.Binary hash) ->
                map.put("type", Value.of("operatorKey"))
                        .put("generation", Value.of(generation))
                        .put("hash", hash);
            case Constant(String name, String value) ->
                map.put("type", Value.of("constant"))
                        .put("name", Value.of(name))
                        .put("value", Value.of(value));
        }
        return Cbor.encode(map.build());
    }

    /** Decodes an authenticated record; empty for a type of a later release. */
    static Optional<ControlRecord> decode(byte[] bytes) {
        Value.Struct map = (Value.Struct) Cbor.decode(bytes);
        return Optional.ofNullable(
                switch (text(map, "type")) {
                    case "create" ->
                        new Create(text(map, "id"), text(map, "topic"), (Value.Struct) map.get("keyFiles"));
                    case "drop" -> new Drop(text(map, "topic"));
                    case "operatorKey" ->
                        new OperatorKey(((Value.Int) map.get("generation")).value(), (Value.Binary) map.get("hash"));
                    case "constant" -> new Constant(text(map, "name"), text(map, "value"));
                    case "halt" ->
                        new Halt(
                                text(map, "topic"),
                                text(map, "server"),
                                ((Value.Int) map.get("offset")).value(),
                                text(map, "reason"));
                    case "replace" -> new Replace(text(map, "topic"), text(map, "successor"));
                    default -> null;
                });
    }

    private static String text(Value.Struct map, String name) {
        return ((Value.Text) map.get(name)).value();
    }
}
