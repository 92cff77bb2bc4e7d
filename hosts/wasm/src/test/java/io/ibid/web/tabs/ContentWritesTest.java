package io.ibid.web.tabs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.web.engine.TestCalls.Sent;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ContentWritesTest {
    private final Tabs tabs = new Tabs(Value.Struct.EMPTY.with("unit_bytes_max", Value.of(1 << 20)));

    /** The larger transaction has spilled to the scratch storage. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void adding_blobs_keeps_the_writes_of_a_transaction(int documents) {
        tabs.execute("INSERT INTO d DOCUMENTS ({'_id': 1, 'old': true}), ({'_id': 2, 'n': 1}), ({'_id': 3})")
                .reply();
        Value token = tabs.send("a", "transaction.begin", Value.Struct.EMPTY).reply();
        for (int i = 0; i < documents; i++) {
            execute(token, "INSERT INTO c DOCUMENTS ({'v': :v})", Value.of("x".repeat(100_000)));
        }
        Value small = finish(upload(10));
        execute(token, "EVICT FROM d WHERE _id = :v", Value.of(1));
        Value large = finish(upload(400_000));
        execute(token, "INSERT INTO COLLECTION d (v ATTACHMENT) DOCUMENTS ({'_id': 1, 'v': :v})", small);
        execute(token, "UPDATE COLLECTION d (v ATTACHMENT) SET v = :v, n = n + 1 WHERE _id = 2", large);
        execute(token, "DELETE FROM d WHERE _id = :v", Value.of(3));
        tabs.send("a", "transaction.commit", Value.Struct.EMPTY.with("transaction", token))
                .reply();

        tabs.cutPower(1);

        assertThat(read(small)).isEqualTo(content(10));
        assertThat(read(large)).isEqualTo(content(400_000));
        assertThat(Tabs.n(tabs.execute("SELECT COUNT(*) AS n FROM c"))).isEqualTo(documents);
        assertThat(Tabs.n(tabs.execute("SELECT COUNT(*) AS n FROM d WHERE old IS MISSING")))
                .isEqualTo(2);
        assertThat(Tabs.n(tabs.execute("SELECT n FROM d WHERE _id = 2"))).isEqualTo(2);
    }

    @Test
    void a_content_that_queues_behind_a_transaction_is_durable_before_that_ends() {
        Value.Struct upload = upload(400_000);
        for (int i = 0; i < 5; i++) {
            tabs.execute("INSERT INTO c DOCUMENTS ({})");
        }
        tabs.send("a", "transaction.begin", Value.Struct.EMPTY);
        Value token = finish(upload);

        tabs.cutPower(1);

        assertThat(read(token)).isEqualTo(content(400_000));
    }

    private static Value content(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return new Value.Binary(bytes);
    }

    private Value.Struct upload(int length) {
        Sent watch = tabs.send("a", "attachments.upload", Value.Struct.EMPTY);
        Value.Struct upload = Value.Struct.EMPTY.with("upload", Value.of(watch.id()));
        tabs.send("a", "attachments.write", upload.with("offset", Value.of(0)).with("bytes", content(length)))
                .reply();
        return upload.with("offset", Value.of(length));
    }

    private Value finish(Value.Struct upload) {
        Sent finish = tabs.send("a", "attachments.finish", upload);
        tabs.leader.host.settle();
        assertThat(finish.hasEnded()).as("finished without waiting for a lease").isTrue();
        return finish.reply();
    }

    private Value read(Value token) {
        Value.Struct handle = Value.Struct.EMPTY.with("handle", Value.of(1));
        tabs.send("a", "attachments.pin", handle.with("token", token));
        return tabs.send("a", "attachments.read", handle).reply();
    }

    private void execute(Value transaction, String text, Value argument) {
        Value.Struct statement = Tabs.query(text).with("args", Value.Struct.EMPTY.with("v", argument));
        tabs.send("a", "transaction.execute", statement.with("transaction", transaction))
                .reply();
    }
}
