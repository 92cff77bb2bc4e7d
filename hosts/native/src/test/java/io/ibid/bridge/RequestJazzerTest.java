package io.ibid.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bridge.JsonClient.Answer;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.testkit.FuzzTarget;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/**
 * Sends arbitrary requests to an open database. The first byte chooses the call and the mode. The calls that name files
 * or addresses are left out, because a mutated one could reach anything on the machine.
 */
@Tag("slow")
final class RequestJazzerTest implements FuzzTarget {
    private static final List<String> METHODS = List.of(
            "store.execute",
            "store.observe",
            "store.next",
            "sync.subscribe",
            "sync.arrival",
            "sync.completion",
            "transaction.execute",
            "transaction.rollback",
            "presence.decide",
            "database.attach");

    private static final Library LIBRARY = new Library(Limits.ofHeap(64 << 20));

    private static @Nullable JsonClient client;
    private static @Nullable Path folder;
    private static long lastId;

    /** Jazzer instruments each class that loads, which would exceed its time limit for the first input. */
    RequestJazzerTest() throws IOException {
        for (byte[] seed : seeds()) {
            accepts(seed);
        }
    }

    private static JsonClient client() throws IOException {
        if (client == null) {
            folder = Files.createTempDirectory("ibid-requests");
            client = new JsonClient(LIBRARY);
            String limited = ", 'systemParameters': {'dql_request_timeout_seconds': 2}}";
            client.call("database.open", JsonClient.options(folder).replace("}", limited))
                    .reply();
        }
        return client;
    }

    @AfterAll
    static void deleteDatabase() throws IOException {
        if (client != null) {
            client.close();
            FileTree.delete(folder);
        }
    }

    @Override
    public List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>();
        addSeeds(seeds, 0, """
                {"query": "INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE",
                 "args": {"car": {"_id": "a", "price": 1.0, "tags": [null, true], "vin": {"$binary": "AP8="}}}}""");
        addSeeds(seeds, 0, """
                {"query": "SELECT * FROM cars WHERE _id = :id", "args": {"id": {"$object": {"$binary": 1}}}}""");
        addSeeds(seeds, 1, "{\"query\": \"SELECT * FROM cars ORDER BY price\", \"isNested\": false}");
        addSeeds(seeds, 2, "{\"observer\": 1}");
        addSeeds(seeds, 3, "{\"query\": \"SELECT * FROM cars WHERE price > :p\", \"args\": {\"p\": 2}}");
        return seeds;
    }

    private static void addSeeds(List<byte[]> seeds, int method, String json) {
        byte[] text = json.getBytes(UTF_8);
        seeds.add(new ByteWriter().u8(2 * method).bytes(text).toByteArray());
        seeds.add(new ByteWriter()
                .u8(2 * method + 1)
                .bytes(Cbor.encode(BinaryJson.parse(text, ParseBudget.unlimited())))
                .toByteArray());
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        if (input.length == 0) {
            return false;
        }
        String method = METHODS.get((input[0] & 0xff) / 2 % METHODS.size());
        byte[] request = Arrays.copyOfRange(input, 1, input.length);
        Mode mode = Methods.isWatch(method) ? Mode.WATCH : input[0] % 2 == 0 ? Mode.CALL : Mode.SEND;
        long queue = client().queue;
        long id = ++lastId;
        Answer answer = Answer.of(LIBRARY.request(mode, queue, id, method, request));
        while (mode == Mode.SEND && (answer.status() == Status.PENDING || answer.id() != id)) {
            answer = Answer.of(LIBRARY.next(queue, Wait.LIMIT_MS));
            assertThat(answer.status()).isNotEqualTo(Status.PENDING);
        }
        LIBRARY.cancel(queue, id);
        while (client().poll().status() != Status.PENDING) {
            // The events of a watch would fill the queue.
        }
        if (answer.status() == Status.ERROR) {
            Value error =
                    Encoding.of(request) == Encoding.JSON ? Json.parse(answer.body()) : Cbor.decode(answer.body());
            assertThat(((Value.Struct) error).get("code")).as(Json.write(error)).isNotEqualTo(Value.of("internal"));
            return false;
        }
        assertThat(answer.status()).isIn(Status.REPLY, Status.PENDING);
        return true;
    }
}
