package io.ibid.bench.sync;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the first sync of a year-old {@link Catalogue} beside plain documents of the same values, and what three
 * indexes or a subscription's condition add. Both stores are encrypted sorted files.
 */
record CatalogueBenchmark(String name, int products) implements Benchmark {
    private static final double GOAL = 1.3;

    /** What a new till asks for. Each is one side of the comparison. */
    enum Till {
        AGED,
        AGED_INDEXED,
        AGED_FILTERED,
        PLAIN,
        PLAIN_INDEXED;

        String collection() {
            return this == PLAIN || this == PLAIN_INDEXED ? Catalogue.PLAIN : Catalogue.AGED;
        }

        String subscription() {
            return "SELECT * FROM " + collection() + (this == AGED_FILTERED ? " WHERE " + Catalogue.CONDITION : "");
        }

        List<String> indexStatements() {
            List<String> fields = this == AGED_INDEXED || this == PLAIN_INDEXED ? Catalogue.INDEXED_FIELDS : List.of();
            return fields.stream()
                    .map(field ->
                            "CREATE INDEX by_" + field.replace('.', '_') + " ON " + collection() + " (" + field + ")")
                    .toList();
        }
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder().resolve("till");
        DatabaseOptions options = StoreVariant.ENCRYPTED.chosenIn(
                DatabaseOptions.server(settings.folder().resolve("sender"), Sender.DATABASE));
        Catalogue.write(options, products);
        try (OpenDatabase sender = OpenDatabase.open(options);
                ReceiverProcess receiver = new ReceiverProcess()) {
            sender.sync().start(List.of("127.0.0.1:0"), List.of());
            List<Rounds.Side> sides = new ArrayList<>();
            for (Till till : Till.values()) {
                sides.add(slice -> {
                    receiver.openTill(folder, sender.sync().listening().getFirst(), till);
                    long nanos = receiver.sync(products).nanos();
                    receiver.close(folder);
                    return nanos / 1e6;
                });
            }
            Rounds rounds = Rounds.take(settings, 1, Better.LOWER, sides);
            return List.of(
                    line(rounds, "", Till.AGED, "plain", Till.PLAIN),
                    line(rounds, "-indexed", Till.AGED_INDEXED, "plain", Till.PLAIN),
                    line(rounds, "-both-indexed", Till.AGED_INDEXED, "plain+indexes", Till.PLAIN_INDEXED),
                    line(rounds, "-condition", Till.AGED_FILTERED, "plain", Till.PLAIN));
        }
    }

    private Measurement line(Rounds rounds, String suffix, Till ours, String reference, Till other) {
        return rounds.from(ours.ordinal()).compare(name + suffix, reference, other.ordinal(), "ms", Better.LOWER, GOAL);
    }
}
