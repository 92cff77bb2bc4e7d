package io.ibid.transfer;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.FuzzTarget;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The files of an import, as far as they are validated before the first write: archives, and the JSON and CSV that they
 * can turn into.
 */
class ArchiveJazzerTest implements FuzzTarget {
    @Override
    public List<byte[]> seeds() throws IOException {
        Path folder = Files.createTempDirectory("ibid-seeds");
        List<byte[]> seeds = new ArrayList<>();
        try (TestDatabase database = new TestDatabase(folder)) {
            database.insert(
                    "COLLECTION shelf (stock COUNTER, box REGISTER)",
                    Value.Struct.builder()
                            .put("_id", Value.of("s"))
                            .put("stock", Value.of(10))
                            .put("box", Json.parse("{\"a\":[1.5,null]}"))
                            .put("raw", new Value.Binary(new byte[] {'h', 'i'}))
                            .put("photo", database.attach(new byte[] {1, 2, 3}))
                            .build());
            database.run("INSERT INTO shelf DOCUMENTS ({'_id': {'shop': 1}, 'note': 'a, \"b\"'})");
            database.run("CREATE INDEX by_note ON shelf (note DESC)");
            for (String name : List.of("a.ibid", "a.ibid.gz", "a.json", "a.jsonl", "a.csv")) {
                Path file = database.export("shelf", name);
                seeds.add(Files.readAllBytes(file));
                Files.delete(file);
            }
        }
        Files.delete(folder);
        return seeds;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        Path file = Files.write(Files.createTempFile("ibid-upload", ""), input);
        try {
            new Importer(file, ImportOptions.into("c"), TestDatabase.feedback(new StringBuilder()), false).dryRun();
            return true;
        } catch (CommandFailure rejected) {
            return false;
        } finally {
            Files.delete(file);
        }
    }
}
