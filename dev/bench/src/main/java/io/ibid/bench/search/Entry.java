package io.ibid.bench.search;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An entry of WordNet.
 *
 * @param name the synonyms, with commas between them
 * @param description their definition and examples
 */
record Entry(String id, String name, String description) {
    static final Path WORDNET = Path.of("/usr/share/wordnet");

    /** The positions in a line of a data file. Each synonym is followed by a number. */
    private static final int OFFSET = 0;

    private static final int PART_OF_SPEECH = 2;
    private static final int SYNONYM_COUNT = 3;
    private static final int FIRST_SYNONYM = 4;

    /** Returns one of every {@code divisor} entries. */
    static List<Entry> read(Path folder, int divisor) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String part : List.of("adj", "adv", "noun", "verb")) {
            Path file = folder.resolve("data." + part);
            if (!Files.isReadable(file)) {
                throw new BenchmarkFailure("this benchmark searches WordNet, and cannot read " + file
                        + "; on Debian or Ubuntu, run: sudo apt-get install wordnet-base");
            }
            lines.addAll(Files.readAllLines(file));
        }
        lines.removeIf(line -> line.startsWith(" ")); // the licence
        return IntStream.range(0, lines.size())
                .filter(index -> index % divisor == 0)
                .mapToObj(index -> parse(lines.get(index)))
                .toList();
    }

    private static Entry parse(String line) {
        int bar = line.indexOf('|');
        String[] fields = line.substring(0, bar).split(" ", -1);
        String name = IntStream.range(0, Integer.parseInt(fields[SYNONYM_COUNT], 16))
                .mapToObj(index -> fields[FIRST_SYNONYM + 2 * index].replace('_', ' '))
                .collect(Collectors.joining(", "));
        return new Entry(
                fields[PART_OF_SPEECH] + fields[OFFSET],
                name,
                line.substring(bar + 1).strip());
    }

    Value document() {
        return Value.Struct.builder(3)
                .put("_id", Value.of(id))
                .put("name", Value.of(name))
                .put("description", Value.of(description))
                .build();
    }
}
