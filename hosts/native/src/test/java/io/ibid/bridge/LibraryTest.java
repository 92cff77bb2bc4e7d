package io.ibid.bridge;

import static io.ibid.bridge.JsonClient.options;
import static io.ibid.bridge.JsonClient.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.bridge.JsonClient.Answer;
import io.ibid.core.env.Logs;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of queues, without C. {@link HeaderTest} has those that concern the process. */
@Tag("slow")
class LibraryTest {
    private static final int QUEUE_BYTES = 1 << 20;
    private static final int QUEUES = 8;
    private static final String EXECUTE = "store.execute";
    private static final String INSERT = "INSERT INTO cars DOCUMENTS ({`_id`: 1})";
    private static final String READ_BY_ID = "SELECT _id FROM cars WHERE _id = 1";
    private static final String COUNT = "SELECT COUNT(*) AS n FROM cars";
    private static final String ONE_COUNTED = "{'rows':[{'n':1}]}";
    private static final String ONE_CAR = "{'rows':[{'_id':1}]}";

    private final Library library = new Library(new Limits(4 << 20, QUEUE_BYTES, 2 * QUEUE_BYTES, QUEUES));
    private final JsonClient till = new JsonClient(library);

    @TempDir
    private Path folder;

    private String attachment = "";

    @BeforeEach
    void open() {
        attachment =
                "{'database': " + till.call("database.open", options(folder)).field("database") + "}";
    }

    @AfterEach
    void close() {
        till.close();
        library.databases().awaitClosed(folder);
    }

    private JsonClient attached() {
        JsonClient other = new JsonClient(library);
        assertThat(other.call("database.attach", attachment).reply()).contains(folder.toString());
        return other;
    }

    private static String begin(JsonClient client) {
        return "{'transaction': " + client.call("transaction.begin", "{}").reply();
    }

    /** Starts a blocking call on a thread of its own, and returns once that waits. */
    private static FutureTask<Answer> blocked(Supplier<Answer> call) {
        FutureTask<Answer> task = new FutureTask<>(call::get);
        Thread thread = Thread.ofPlatform().daemon().start(task);
        Wait.until(
                "the call waits",
                () -> thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    // ---- results

    @Test
    void aCommitFailsUnlessTheClientHasTakenTheErrorOfEachStatement() {
        long id = 0;
        for (String fate : List.of("in flight", "in the mailbox", "cancelled", "taken")) {
            String transaction = begin(till);
            till.call("transaction.execute", transaction + ", 'query': '" + INSERT + "'}")
                    .reply();
            till.send(++id, "transaction.execute", transaction + ", 'query': '" + INSERT + "'}");
            if (fate.equals("cancelled")) {
                till.cancel(id);
            }
            if (!fate.equals("in flight")) {
                till.call("transaction.execute", transaction + ", 'query': 'SELEKT'}")
                        .error();
            }
            if (fate.equals("taken")) {
                long last = id;
                Wait.until(() -> till.next().id() == last);
                till.call("transaction.commit", transaction + "}").reply();
            } else {
                assertThat(till.call("transaction.commit", transaction + "}").error())
                        .contains("query/evaluation", "no code has observed", "Identifier conflict");
            }
        }
        assertThat(till.execute(COUNT)).isEqualTo(ONE_COUNTED);

        String reader = "{'transaction': "
                + till.call("transaction.begin", "{'isReadOnly': true}").reply();
        till.send(++id, "transaction.execute", reader + ", 'query': '" + INSERT + "'}");
        assertThat(till.call("transaction.commit", reader + "}").error()).contains("store/transaction-read-only");
    }

    @Test
    void failedStatementsAreLoggedWithoutTheirArguments() {
        String request = "{'query': 'INSERT INTO cars DOCUMENTS (:car)', 'args': {'car': {'_id': 'secret'}}}";
        till.call(EXECUTE, request).reply();
        try (LogLines log = new LogLines("io.ibid.statements")) {
            till.call(EXECUTE, request).error();
            till.send(1, EXECUTE, request.replace("INSERT", "insert"));
            till.cancel(1);
            till.send(2, EXECUTE, "{'query': ");
            till.call("log.invalidArguments", "{'query': 'SELECT :x'}").reply();

            log.await("Identifier conflict on document ...", 2);
            log.await("in: a call of store.execute", 1);
            log.await("in: SELECT :x", 1);
            assertThat(log.lines()).noneMatch(line -> line.contains("secret"));
        }
    }

    @Test
    void aSingleRowInCborIsTheSameReplyAsFromTheLoop() {
        for (int length : List.of(0, 600, 100_000)) {
            till.execute("INSERT INTO cars DOCUMENTS ({`_id`: " + length + ", `note`: `" + "é".repeat(length) + "`})");
            byte[] request =
                    Cbor.encode(Value.Struct.EMPTY.with("query", Value.of("SELECT * FROM cars WHERE _id = " + length)));

            Answer direct = Answer.of(library.request(Mode.SEND, till.queue, 7, EXECUTE, request));
            library.request(Mode.SEND_UNANSWERED, till.queue, 8, EXECUTE, request);

            assertThat(direct.status()).isEqualTo(Status.REPLY);
            assertThat(direct.id()).isEqualTo(7);
            assertThat(direct.body())
                    .hasSizeGreaterThan(2 * length)
                    .isEqualTo(till.next().body());
        }
    }

    @Test
    void jsonKeepsEveryKindOfValue() {
        String car =
                "{'_id':9223372036854775807,'f':1.0,'i':1,'odd':{'$object':{'$binary':'no'}},'vin':{'$binary':'AP8='}}";
        String insert = "{'query': 'INSERT INTO cars DOCUMENTS (:car)', 'args': {'car': " + car + "}}";
        assertThat(till.call(EXECUTE, insert).reply())
                .matches("\\{'commit':\\d+,'ids':\\[9223372036854775807],'rows':\\[]}");

        assertThat(till.execute("SELECT * FROM cars")).isEqualTo("{'rows':[" + car + "]}");
        till.send(1, EXECUTE, query("SELECT * FROM cars"));
        assertThat(till.next().reply()).isEqualTo("{'rows':[" + car + "]}");
        assertThat(till.execute("SELECT type(vin) AS vin, type(odd) AS odd FROM cars"))
                .isEqualTo("{'rows':[{'odd':'object','vin':'binary'}]}");
        assertThat(till.call(EXECUTE, insert.replace("AP8=", "?")).error()).contains("validation/invalid", "Base64");
    }

    @Test
    void aResultInManyPartsIsOneMessageOnEitherPath() {
        for (int i = 0; i < 3; i++) {
            till.execute("INSERT INTO cars DOCUMENTS ({`_id`: " + i + ", `text`: repeat(`x`, 140000)})");
        }
        String all = "SELECT * FROM cars ORDER BY _id";
        till.send(1, EXECUTE, query(all));
        assertThat(till.next().reply()).isEqualTo(till.execute(all)).hasSizeGreaterThan(420_000);

        byte[] request = Cbor.encode(Value.Struct.EMPTY.with("query", Value.of(all)));
        library.request(Mode.SEND, till.queue, 2, EXECUTE, request);
        byte[] sent = till.next().body();
        assertThat(Answer.of(library.request(Mode.CALL, till.queue, 0, EXECUTE, request))
                        .body())
                .isEqualTo(sent);
        ByteReader rows = new ByteReader(((Value.Binary) ((Value.Struct) Cbor.decodeAny(sent)).get("rows")).bytes());
        List<Value> ids = new ArrayList<>();
        while (rows.remaining() > 0) {
            ids.add(((Value.Struct) Cbor.decode(rows.bytes(rows.fixed32()))).get("_id"));
        }
        assertThat(ids).containsExactly(Value.of(0), Value.of(1), Value.of(2));
    }

    @Test
    void anObserverInJsonGetsItsWholeResult() {
        till.execute("INSERT INTO cars DOCUMENTS ({`_id`: 1, `n`: 1}), ({`_id`: 2, `n`: 2}), ({`_id`: 3, `n`: 3})");
        till.request(Mode.WATCH, 7, "store.observe", query("SELECT _id, n FROM cars WHERE n > 1 ORDER BY n"))
                .text(Status.PENDING);
        assertThat(till.next().text(Status.EVENT)).isEqualTo("{'rows':[{'_id':2,'n':2},{'_id':3,'n':3}]}");

        till.execute("UPDATE cars SET n = 9 - _id * 4 WHERE _id < 3");
        till.call("store.next", "{'observer': 7}").reply();
        assertThat(till.next().text(Status.EVENT)).isEqualTo("{'rows':[{'_id':3,'n':3},{'_id':1,'n':5}]}");
    }

    @Test
    void anObserverInJsonMayAskForPatches() {
        till.execute("INSERT INTO cars DOCUMENTS ({`_id`: 1}), ({`_id`: 2}), ({`_id`: 3})");
        till.request(Mode.WATCH, 7, "store.observe", "{'query': 'SELECT * FROM cars', 'withPatches': true}")
                .text(Status.PENDING);
        assertThat(till.next().text(Status.EVENT))
                .isEqualTo("{'base':0,'runs':[0,3],'rows':[{'_id':1},{'_id':2},{'_id':3}]}");

        till.execute("UPDATE cars SET n = 5 WHERE _id = 2");
        till.call("store.next", "{'observer': 7}").reply();
        assertThat(till.next().text(Status.EVENT))
                .isEqualTo("{'base':3,'runs':[0,1,3,1,2,1],'rows':[{'_id':2,'n':5}]}");
    }

    // ---- errors

    @Test
    void eachFunctionReportsAnErrorInItsOwnWay() {
        assertThat(till.request(Mode.WATCH, 1, "store.observe", query("SELEKT")).error())
                .contains("query/invalid");
        assertThat(till.call("store.observe", query(COUNT)).error()).contains("validation/invalid", "ibid_watch");
        assertThat(till.request(Mode.SEND, 1, EXECUTE, "{").error()).contains("validation/invalid");
        assertThat(till.poll().status()).isEqualTo(Status.PENDING);

        till.send(1, EXECUTE, "[]");
        assertThat(till.next().error()).contains("must be an object");
        till.send(1, "store.fly", "{}");
        assertThat(till.next().error()).contains("sdk/unsupported", "store.fly");
    }

    @Test
    void theQueuesKnowEveryWatchOfTheReference() throws Exception {
        List<String> watches = Pattern.compile("(?m)^\\| `([\\w.]+)` \\| watch ")
                .matcher(Files.readString(Checkout.ROOT.resolve("hosts/native/include/ibid-calls.md"))
                        .split("\n## The Wasm\n", 2)[0])
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(Stream.concat(Methods.STATES.stream(), Methods.STREAMS.stream()))
                .containsExactlyInAnyOrderElementsOf(watches);
    }

    @Test
    void aTransportSettingWithoutEffectIsLoggedIfTheAppReliesOnIt() {
        till.request(Mode.WATCH, 1, "log.observe", "{}").text(Status.PENDING);
        till.call("transports.set", "{'peerToPeer': {'awdl': {'enabled': true}}}")
                .reply();
        Wait.until(() -> till.next().text(Status.EVENT), line -> line.contains("awdl has no effect"));
    }

    @Test
    void anIdMustBeInRangeAndFree() {
        till.send(1L << 53, "sync.subscribe", query("SELECT * FROM cars"));
        for (long id : new long[] {0, -1, 1L << 53, (1L << 53) + 1}) {
            assertThat(till.request(Mode.SEND, id, EXECUTE, query(READ_BY_ID)).error())
                    .contains("validation/invalid", Long.toUnsignedString(id));
        }
        till.cancel(1L << 53);
        till.request(Mode.SEND, 1L << 53, EXECUTE, query(READ_BY_ID)).reply();
    }

    @Test
    void aRequestWhoseValuesNeedTooMuchMemoryIsRejected() {
        String many = "{'query': '" + COUNT + "', 'args': {'a': [" + "{},".repeat(500_000) + "{}]}}";
        assertThat(till.call(EXECUTE, many).error()).contains("validation/invalid", "4 MiB");
        till.call(EXECUTE, many.replace("{},".repeat(499_000), "")).reply();
    }

    // ---- order

    @Test
    void aReadSeesSentWritesAndIsAnsweredAtOnceOnlyWithoutThem() throws Exception {
        JsonClient other = attached();
        String transaction = begin(other);
        till.send(1, EXECUTE, query(INSERT));
        till.cancel(1);
        till.request(Mode.SEND, 2, EXECUTE, query(READ_BY_ID)).text(Status.PENDING);
        FutureTask<Answer> read = blocked(() -> till.call(EXECUTE, query(READ_BY_ID)));
        assertThat(till.request(Mode.SEND, 3, EXECUTE, "{'query': '" + READ_BY_ID + "', 'isNested': true}")
                        .reply())
                .isEqualTo("{'rows':[]}");

        other.call("transaction.rollback", transaction + "}").reply();
        assertThat(read.get().reply()).isEqualTo(ONE_CAR);
        assertThat(till.endings(1).get(2L).reply()).isEqualTo(ONE_CAR);
        assertThat(till.request(Mode.SEND, 4, EXECUTE, query(READ_BY_ID)).reply())
                .isEqualTo(ONE_CAR);
        till.request(Mode.SEND, 5, EXECUTE, query(COUNT)).text(Status.PENDING);
        assertThat(till.next().id()).isEqualTo(5);
    }

    @Test
    void aReadPassesTheBlockedWriteOfAnotherThread() throws Exception {
        String transaction = begin(till);
        FutureTask<Answer> write = blocked(() -> till.call(EXECUTE, query("UPDATE cars SET n = 2")));
        assertThat(till.request(Mode.SEND, 1, EXECUTE, query(READ_BY_ID)).reply())
                .isEqualTo("{'rows':[]}");
        assertThat(till.execute(COUNT)).isEqualTo("{'rows':[{'n':0}]}");

        till.call("transaction.execute", transaction + ", 'query': '" + INSERT + "'}")
                .reply();
        assertThat(till.call("transaction.commit", transaction + "}").reply()).contains("commit");
        assertThat(write.get().field("ids")).isEqualTo("[1]");
    }

    @Test
    void callsMayFollowAnOpeningThatHasNotFinished() {
        try (JsonClient other = new JsonClient(library)) {
            assertThat(other.call(EXECUTE, query(COUNT)).error())
                    .contains("store/closed", "database.open")
                    .doesNotContain("is closed");
            other.send(1, "database.open", options(folder.resolve("other")));
            other.send(2, EXECUTE, query(INSERT));
            other.send(3, EXECUTE, query(READ_BY_ID));
            other.send(4, EXECUTE, query("DELETE FROM cars"));
            assertThat(other.execute(COUNT)).isEqualTo("{'rows':[{'n':0}]}");
            assertThat(other.endings(4).get(3L).reply()).isEqualTo(ONE_CAR);
        }
    }

    // ---- closing

    @Test
    void closingFailsWatchesAndTransactionsButFinishesWrites() throws Exception {
        JsonClient other = attached();
        other.call("transaction.execute", begin(other) + ", 'query': '" + INSERT + "'}")
                .reply();
        other.send(1, "store.observe", query(COUNT));
        for (int id = 1; id <= 20; id++) {
            till.send(id, EXECUTE, query(id % 2 == 0 ? COUNT : "INSERT INTO cars DOCUMENTS ({})"));
        }
        FutureTask<Answer> write = blocked(() -> other.call(EXECUTE, query("INSERT INTO cars DOCUMENTS ({})")));
        till.send(21, "database.close", "{}");

        Map<Long, Answer> endings = till.endings(20);
        endings.forEach((id, answer) -> assertThat(id % 2 == 0 ? answer.error() : answer.reply())
                .contains(id % 2 == 0 ? "store/closed" : "commit"));
        assertThat(till.next().reply()).isEqualTo("null");
        assertThat(other.endings(1).get(1L).error())
                .contains("store/closed", "The database is closed")
                .doesNotContain("queue");
        write.get().reply();
        assertThat(other.call(EXECUTE, query(COUNT)).error())
                .contains("store/closed", "The database is closed")
                .doesNotContain("queue");
        assertThat(other.call("database.attach", attachment).error()).contains("store/closed");
        assertThat(till.call("database.close", "{}").reply()).isEqualTo("null");

        till.call("database.open", options(folder)).reply();
        assertThat(till.execute(COUNT)).isEqualTo("{'rows':[{'n':11}]}");
    }

    private static String shared(Path folder, String moreOptions) {
        return options(folder).replace("}", ", 'isShared': true" + moreOptions + "}");
    }

    @Test
    void aSharedOpeningAttachesOnlyWithTheSameConfiguration() {
        till.execute(INSERT);
        try (JsonClient other = new JsonClient(library)) {
            Map.of(
                            ", 'connect': {'mode': 'server', 'url': 'http://127.0.0.1:1'}", "`connect`",
                            ", 'connect': {'privateKey': 'other'}", "`privateKey`",
                            ", 'connect': {'serverCaFile': 'ca.pem'}", "`serverCaFile`",
                            ", 'systemParameters': {'transaction_idle_timeout_seconds': 7}", "`systemParameters`",
                            ", 'hasTabs': true", "`hasTabs`")
                    .forEach((option, name) -> assertThat(other.call("database.open", shared(folder, option))
                                    .error())
                            .contains("validation/invalid", name));
            assertThat(other.call("database.open", shared(folder, "").replace("'shop'", "'bar'"))
                            .error())
                    .contains("`databaseID`");
            other.call("database.open", shared(folder, ", 'connect': {'mode': 'smallPeersOnly', 'privateKey': null}"))
                    .reply();
            till.leave();
            assertThat(other.execute(COUNT)).isEqualTo(ONE_COUNTED);
        }
    }

    @Test
    void aSharedOpeningNeedsTheEncryptionKey(@TempDir Path secret) {
        String key = ", 'encryptionKey': {'$binary': '" + "A".repeat(43) + "='}";
        try (JsonClient first = new JsonClient(library);
                JsonClient other = new JsonClient(library)) {
            first.call("database.open", shared(secret, key)).reply();
            first.execute(INSERT);
            assertThat(other.call("database.open", shared(folder, key)).error()).contains("key-unexpected");
            assertThat(other.call("database.open", shared(secret, "")).error()).contains("key-required");
            assertThat(other.call("database.open", shared(secret, key.replace("'AA", "'BB")))
                            .error())
                    .contains("key-invalid");
            other.call("database.open", shared(secret, key)).reply();
            assertThat(other.execute(COUNT)).isEqualTo(ONE_COUNTED);
        }
        library.databases().awaitClosed(secret);
    }

    @Test
    void aDatabaseClosesWithItsLastQueueAndTheNextOpeningWaits() {
        JsonClient other = attached();
        begin(till);
        till.leave();
        other.execute(INSERT);
        try (JsonClient next = new JsonClient(library)) {
            assertThat(next.call("database.open", options(folder)).error()).contains("persistence-directory-locked");
            other.send(1, EXECUTE, query("INSERT INTO cars DOCUMENTS ({})"));
            other.leave();
            next.call("database.open", options(folder)).reply();
            assertThat(next.execute(COUNT)).isEqualTo("{'rows':[{'n':2}]}");
            assertThat(next.call("database.open", options(folder)).error()).contains("has a database already");
        }
        assertThat(till.next().status()).isEqualTo(Status.CLOSED);
        assertThat(till.call(EXECUTE, query(COUNT)).error()).contains("store/closed");
        till.request(Mode.SEND_UNANSWERED, 1, EXECUTE, query(COUNT)).text(Status.CLOSED);
    }

    @Test
    void closingDropsNoStatementOfATransactionWhoseCommitWasSent() {
        String transaction = begin(till);
        Semaphore busyLoop = new Semaphore(0);
        CallQueue blocker = new CallQueue(library, 0);
        OpenCall call =
                new OpenCall(blocker, Mode.SEND, 1, 1, new Request("none", Value.Struct.EMPTY, Encoding.JSON, 0));
        assertThat(library.databases().attach(till.queue + 1, blocker).admit(call))
                .isTrue();
        Objects.requireNonNull(call.loop()).execute(calls -> busyLoop.acquireUninterruptibly());
        till.send(1, "transaction.execute", transaction + ", 'query': '" + INSERT + "'}");
        till.send(2, "transaction.commit", transaction + "}");
        till.send(3, EXECUTE, query(COUNT));
        till.send(4, "database.close", "{}");
        assertThat(till.endings(1).values()).allSatisfy(Answer::error);
        busyLoop.release();
        till.endings(3).values().forEach(Answer::reply);

        till.call("database.open", options(folder)).reply();
        assertThat(till.execute(READ_BY_ID)).isEqualTo(ONE_CAR);
    }

    // ---- bounds

    @Test
    void anObserverIsChargedForItsLastResultUntilItEnds() {
        till.execute("INSERT INTO cars DOCUMENTS ({`_id`: 1, `n`: 0, `text`: repeat(`x`, 400000)})");
        for (int id = 1; id <= 3; id++) {
            till.send(id, "store.observe", query("SELECT * FROM cars"));
            till.next().text(id < 3 ? Status.EVENT : Status.ERROR);
        }
        till.cancel(2);
        for (int i = 0; i < 10; i++) {
            till.execute("UPDATE cars SET n = n + 1");
            till.call("store.next", "{'observer': 1}").reply();
            till.next().text(Status.EVENT);
        }
        till.send(4, "store.observe", query("SELECT * FROM cars"));
        till.next().text(Status.EVENT);
    }

    @Test
    void theQueuesAreBounded() {
        long last = 0;
        for (int i = 1; i < QUEUES; i++) {
            last = library.openQueue();
        }
        assertThatThrownBy(library::openQueue).hasMessageContaining("no room");
        library.closeQueue(last);
        assertThat(library.openQueue()).isGreaterThan(last);
    }

    @Test
    void aFullQueueRejectsStatementsAndLosesNoReply() {
        String transaction = begin(till);
        String insert = "{'query': 'INSERT INTO cars DOCUMENTS (:car)', 'args': {'car': {'t': '%s'}}}"
                .formatted("x".repeat(20_000));
        int accepted = 0;
        while (till.request(Mode.SEND, accepted + 1, EXECUTE, insert).status() == Status.PENDING) {
            assertThat(++accepted).isLessThan(QUEUE_BYTES / 20_000 + 2);
        }
        assertThat(accepted).isGreaterThan(QUEUE_BYTES / 50_000);
        assertThat(till.request(Mode.SEND, 999, EXECUTE, insert).error()).contains("The queue is full");

        till.send(999, "transaction.rollback", transaction + "}");
        till.endings(accepted + 1).values().forEach(Answer::reply);
        till.send(1, EXECUTE, query(COUNT));
        assertThat(till.next().reply()).isEqualTo("{'rows':[{'n':" + accepted + "}]}");
    }

    @Test
    void untakenResultsAreBounded() {
        till.execute("INSERT INTO cars DOCUMENTS ({`_id`: 1, `text`: repeat(`x`, 300000)})");
        String transaction = begin(till);
        till.send(100, EXECUTE, query("UPDATE cars SET n = 1"));
        for (int id = 1; id <= 20; id++) {
            till.send(id, EXECUTE, query("SELECT * FROM cars"));
        }
        till.send(101, EXECUTE, query("UPDATE cars SET n = 2 RETURNING *"));
        till.call("transaction.rollback", transaction + "}").reply();
        till.execute(COUNT);

        Map<Long, Answer> endings = till.endings(22);
        assertThat(endings.remove(101L).reply()).hasSizeGreaterThan(300_000);
        endings.remove(100L).reply();
        assertThat(endings.values())
                .filteredOn(answer -> answer.status() == Status.ERROR)
                .hasSize(16)
                .allSatisfy(answer -> assertThat(answer.error()).contains("The queue is full"));
    }

    @Test
    void anObserverThatAsksForMoreAndTakesNothingFails() {
        till.execute("INSERT INTO cars DOCUMENTS ({`_id`: 1, `n`: 0, `text`: repeat(`x`, 500000)})");
        till.send(1, "store.observe", query("SELECT * FROM cars"));
        String isInUse = "still in flight";
        Wait.until("the observer has failed", () -> {
            till.execute("UPDATE cars SET n = n + 1");
            till.call("store.next", "{'observer': 1}").reply();
            return !till.request(Mode.SEND, 1, EXECUTE, "{").error().contains(isInUse);
        });
        for (int i = 0; i < 5; i++) {
            till.next().text(Status.EVENT);
        }
        assertThat(till.next().error()).contains("The queue is full");
    }

    @Test
    void aLateEventOfAFailedCallDoesNotReachTheNextCallWithItsId() throws Exception {
        CompletableFuture<Call> started = new CompletableFuture<>();
        library.process().execute(calls -> calls.intercept("log.get", (call, handler) -> started.complete(call)));
        till.send(1, "log.get", "{}");
        Call failing = started.get(Wait.LIMIT_MS, TimeUnit.MILLISECONDS);
        Semaphore busyLoop = new Semaphore(0);
        library.process().execute(calls -> busyLoop.acquireUninterruptibly()); // so it learns of the failure late
        try {
            for (int i = 0; i < 3; i++) {
                failing.emit(Value.of("x".repeat(QUEUE_BYTES)));
            }
            assertThat(till.endings(1).get(1L).error()).contains("The queue is full");
            till.request(Mode.WATCH, 1, "sync.connection", "{}").text(Status.PENDING);
            assertThat(till.next().text(Status.EVENT)).isEqualTo("false");

            failing.emit(Value.of("late"));
            assertThat(till.poll().text(Status.PENDING)).isEmpty();
        } finally {
            busyLoop.release();
        }
    }

    @Test
    void aFullQueueKeepsItsHandlersAndCanCloseItsDatabase() {
        till.request(Mode.WATCH, 1, "presence.connectionRequests", "{}").text(Status.PENDING);
        byte[] question = Cbor.encode(Value.of("x".repeat(QUEUE_BYTES)));
        for (int i = 0; i < 3; i++) {
            library.post(Long.toString(till.queue), 1, Calls.Kind.EVENT, question);
        }
        assertThat(till.request(Mode.SEND, 2, "sync.stop", "{}").error()).contains("The queue is full");

        till.send(2, "database.close", "{}");
        till.next().text(Status.EVENT);
        till.next().text(Status.EVENT);
        assertThat(till.next().error()).contains("store/closed");
        till.next().reply();
    }

    @Test
    void linesOfTheLogAreDroppedAndCounted() {
        till.request(Mode.WATCH, 1, "log.observe", "{}").text(Status.PENDING);
        for (int i = 0; i < 10; i++) {
            Logs.of(LibraryTest.class).info("x".repeat(QUEUE_BYTES / 8));
        }
        till.send(2, EXECUTE, query(COUNT));
        till.endings(1).get(2L).reply();
        Logs.of(LibraryTest.class).info("There is room again");
        Wait.until(() -> till.next().text(Status.EVENT), line -> line.contains("lines of the log were dropped"));
    }

    @Test
    void aStateKeepsOnlyItsLatestEvent() {
        till.request(Mode.WATCH, 1, "sync.connection", "{}").text(Status.PENDING);
        assertThat(till.next().text(Status.EVENT)).isEqualTo("false");
        for (int state = 0; state < 3; state++) {
            library.post(Long.toString(till.queue), 1, Calls.Kind.EVENT, Cbor.encode(Value.of(state)));
        }
        assertThat(till.next().text(Status.EVENT)).isEqualTo("2");
        assertThat(till.poll().status()).isEqualTo(Status.PENDING);
    }

    @Test
    void aSlotOfTheMailboxKeepsItsPlaceAndItsLatestMessage() {
        Mailbox mailbox = new Mailbox(new AtomicLong());
        Mailbox.Slot state = new Mailbox.Slot();
        mailbox.put(state, new byte[] {1});
        mailbox.put(new Mailbox.Slot(), new byte[] {2});
        mailbox.put(state, new byte[] {3, 3});
        assertThat(mailbox.take(0)).containsExactly(3, 3);
        mailbox.put(state, new byte[] {4});
        assertThat(mailbox.take(0)).containsExactly(2);
        assertThat(mailbox.take(-1)).containsExactly(4);
        assertThat(mailbox.take(1)).isEqualTo(Message.PENDING);
        assertThat(mailbox.heldBytes()).isZero();
    }
}
