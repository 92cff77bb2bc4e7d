package io.ibid.bench.wire;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/** Documents of 500 bytes of JSON in ten fields, most of it incompressible noise. */
final class NoiseDocuments {
    private static final int FIELDS = 9;
    private static final int NOISE_BYTES = 30;
    private static final int BATCH = 500;

    private NoiseDocuments() {}

    /** Inserts documents, and returns the bytes of their JSON. */
    static long insert(OpenDatabase database, int documents) {
        Random random = new Random(5);
        long jsonBytes = 0;
        for (int from = 0; from < documents; from += BATCH) {
            List<Value> batch = new ArrayList<>();
            for (int i = from; i < Math.min(documents, from + BATCH); i++) {
                Value document = document(i, random);
                jsonBytes += Json.write(document).length();
                batch.add(document);
            }
            Value.Struct arguments = Value.Struct.builder()
                    .put("documents", new Value.Array(batch))
                    .build();
            Peers.execute(database, "INSERT INTO c DOCUMENTS (:documents)", arguments);
        }
        return jsonBytes;
    }

    private static Value document(int number, Random random) {
        Value.Struct.Builder document = Value.Struct.builder().put("_id", Value.of("document-" + number));
        for (int field = 0; field < FIELDS; field++) {
            document.put("field" + field, Value.of(noise(random)));
        }
        return document.build();
    }

    /** Returns a random value for a field. */
    static String noise(Random random) {
        byte[] noise = new byte[NOISE_BYTES];
        random.nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }
}
