package io.ibid.bench.sync;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Appends to a list whose elements were written one by one, beside the same append to an array in a register. The first
 * line is the time of the statement in a database without files, and the others are the bytes that the writer sends.
 */
record ListAppendBenchmark(String name, int elements) implements Benchmark {
    private static final List<String> TYPES = List.of("LIST (text STRING)", "REGISTER");
    private static final int APPENDS = 20;
    private static final long QUIET_MS = 250;
    private static final double GOAL_MS = 2;
    private static final double GOAL_BYTES = 100;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        return List.of(
                time(settings),
                bytes(settings, "-bytes", number -> Value.of("valve " + number)),
                bytes(settings, "-bytes-object", ListAppendBenchmark::object));
    }

    private static Value object(int number) {
        return Value.Struct.builder()
                .put("_id", id(number))
                .put("text", Value.of("valve"))
                .build();
    }

    /** Returns a short id. The ids are not in the order of the list, as an app's random ones are not. */
    private static Value id(int number) {
        return Value.of(Integer.toString(number * 7_919 % 46_649, Character.MAX_RADIX));
    }

    private static String update(String type, String expression) {
        return "UPDATE COLLECTION orders (items " + type + ") SET items = " + expression + " WHERE _id = :id";
    }

    private static Value.Struct arguments(String id, Value value) {
        return Value.Struct.builder()
                .put("id", Value.of(id))
                .put("value", value)
                .build();
    }

    private Measurement time(Settings settings) throws IOException, InterruptedException {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, Sender.DATABASE))) {
            List<Rounds.Side> sides = new ArrayList<>();
            for (String type : TYPES) {
                write(
                        database,
                        "INSERT INTO COLLECTION orders (items " + type + ") DOCUMENTS ({'_id': :id, 'items': :value})",
                        type,
                        Value.Array.EMPTY);
                append(database, type, 0, elements);
                sides.add(slice -> {
                    double ms = append(database, type, elements, APPENDS);
                    write(
                            database,
                            update(type, "ARRAY e FOR i:e IN items WHEN i < :value END"),
                            type,
                            Value.of(elements));
                    return ms;
                });
            }
            return Rounds.take(settings, 1, Better.LOWER, sides).bounded(name, "array", 1, "ms", Better.LOWER, GOAL_MS);
        }
    }

    /** Returns the median time of an append in milliseconds. */
    private static double append(OpenDatabase database, String type, int first, int count) {
        String statement = update(type, "array_append(items, :value)");
        List<Long> nanos = new ArrayList<>();
        for (int i = first; i < first + count; i++) {
            long begun = System.nanoTime();
            write(database, statement, type, object(i));
            nanos.add(System.nanoTime() - begun);
        }
        return Rounds.medianMicros(nanos) / 1_000;
    }

    private static void write(OpenDatabase database, String statement, String id, Value value) {
        try (Execution execution = database.execute(statement, arguments(id, value), ExecuteOptions.FLEXIBLE)) {
            if (execution.mutatedIds().isEmpty()) {
                throw new BenchmarkFailure(statement + " wrote nothing");
            }
        }
    }

    private Measurement bytes(Settings settings, String suffix, IntFunction<Value> element)
            throws IOException, InterruptedException {
        try (Sender sender = new Sender(settings.folder().resolve("sender" + suffix), 2);
                Tap tap = new Tap(sender.address(), 0);
                ReceiverProcess receiver = new ReceiverProcess()) {
            receiver.open(settings.folder().resolve("receiver" + suffix), tap.address());
            receiver.sync(2);
            List<List<Double>> sides = new ArrayList<>();
            for (String type : List.of("LIST", "REGISTER")) {
                String id = sender.ids().get(sides.size());
                sender.write(
                        update(type, ":value"),
                        arguments(
                                id,
                                new Value.Array(IntStream.range(0, elements)
                                        .mapToObj(element)
                                        .toList())),
                        1);
                sender.awaitAcknowledgement();
                List<Double> bytes = new ArrayList<>();
                for (int i = elements; i < elements + 5; i++) {
                    tap.awaitQuiet(QUIET_MS);
                    tap.clear();
                    sender.write(update(type, "array_append(items, :value)"), arguments(id, element.apply(i)), 1);
                    sender.awaitAcknowledgement();
                    tap.awaitQuiet(QUIET_MS);
                    bytes.add(tap.frames().stream()
                            .filter(frame -> !frame.isUp())
                            .mapToDouble(Tap.Frame::bytes)
                            .sum());
                }
                sides.add(bytes);
            }
            return Rounds.of(sides).bounded(name + suffix, "array", 1, "B", Better.LOWER, GOAL_BYTES);
        }
    }
}
