package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Store;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.PartsUnderPowerCutTest.FailingPower;
import io.ibid.simulation.PartsUnderPowerCutTest.PowerCut;
import io.ibid.simulation.machine.PowerCutStorage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Random transactions on a store, compared with a plain map after each statement and each commit. Document sizes are
 * skewed, statements fail halfway, transactions are abandoned, an index comes and goes, and the power fails at any
 * write.
 */
final class TransactionModel {
    private static final int IDS = 40;
    private static final int KEYS = 8;
    private static final IndexShape INDEX =
            new IndexShape("c", "by_k", List.of(new IndexShape.Key(Path.of("k"), false)), true);
    private static final String MAP = "{'a': 1, 'b': 2, 'c': 3}";

    private record Document(long id, long k, long n, String blob, boolean hasMap) {
        static Document of(Value.Struct row) {
            return new Document(
                    number(row.get("_id")),
                    number(row.get("k")),
                    number(row.get("n")),
                    ((Value.Text) row.get("blob")).value(),
                    row.get("m") instanceof Value.Struct);
        }

        String literal() {
            return "({'_id': %d, 'k': %d, 'n': %d, 'blob': '%s'})".formatted(id, k, n, blob);
        }
    }

    private record Condition(String text, Predicate<Document> holds) {}

    private final long seed;
    private final SplittableRandom random;
    private final MemoryAccount memory;
    private PowerCutStorage disk;
    private MemoryStorage scratch = new MemoryStorage();
    private Store store;
    private TreeMap<Long, Document> committed = new TreeMap<>();
    /** The documents that the open transaction sees. */
    private TreeMap<Long, Document> expected = new TreeMap<>();

    TransactionModel(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.memory = MemoryAccounts.ofHeap(seed % 4 == 0 ? 100_000 : 1 << 30).of(MemoryUse.WRITES);
        this.disk = new PowerCutStorage(seed);
        this.store = PartsUnderPowerCutTest.open(disk, seed);
        store.limitMemory(memory, Long.MAX_VALUE, scratch);
    }

    void run(int steps) {
        for (int step = 0; step < steps; step++) {
            try {
                switch (random.nextInt(8)) {
                    case 0 -> changeIndex();
                    case 1 -> reopen(random.nextInt(1, 30));
                    default -> transact();
                }
                assertThat(memory.usedBytes()).as("memory left reserved").isZero();
                assertThat(scratch.size()).as("keys left in the spill table").isZero();
            } catch (PowerCut cut) {
                recover();
            }
        }
        recover();
        store.close();
        scratch.close();
    }

    // ---- the store

    /** After the power cut, the store has the last commit or the one that was being written, whole. */
    private void recover() {
        reopen(Integer.MAX_VALUE);
        TreeMap<Long, Document> found = new TreeMap<>();
        query(begin(), "SELECT * FROM c").forEach(document -> found.put(document.id(), document));
        assertThat(List.of(committed, expected)).contains(found);
        committed = found;
        expected = new TreeMap<>(found);
        try (Snapshot snapshot = disk.snapshot()) {
            assertThat(Check.run(snapshot)).isEmpty();
        }
    }

    /** Cuts the power, and has it fail again before the write or fsync with this number. */
    private void reopen(int cutBefore) {
        store.close();
        scratch.close();
        scratch = new MemoryStorage();
        memory.set(0);
        disk = disk.cutPower();
        store = PartsUnderPowerCutTest.open(new FailingPower(disk, cutBefore), seed);
        store.limitMemory(memory, Long.MAX_VALUE, scratch);
    }

    private Transaction begin() {
        return store.head().transaction(WriteSettings.STANDARD);
    }

    private void changeIndex() {
        if (store.head().indexes().find("c", "by_k") == null) {
            write(IndexWork.create(store.head(), INDEX, false));
        } else if (random.nextInt(4) == 0) {
            write(IndexWork.drop(store.head(), "c", "by_k", false));
        }
        for (int steps = random.nextInt(30); steps > 0; steps--) {
            write(IndexWork.next(store.head(), Integer.MAX_VALUE));
        }
    }

    private void write(Change change) {
        try (Commit commit = store.write(change)) {
            disk.sync();
            if (commit != null) {
                List<Long> touched = new ArrayList<>();
                commit.touched()
                        .forEach(touch -> touched.add(number(touch.key().id().value())));
                assertThat(touched).doesNotHaveDuplicates().containsAll(changedIds());
                store.publish(commit);
            }
        }
    }

    private List<Long> changedIds() {
        List<Long> ids = new ArrayList<>();
        for (long id = 0; id < IDS; id++) {
            if (!Objects.equals(committed.get(id), expected.get(id))) {
                ids.add(id);
            }
        }
        return ids;
    }

    // ---- transactions

    private void transact() {
        Transaction transaction = begin();
        for (int statements = random.nextInt(1, 8); statements > 0; statements--) {
            mutate(transaction);
            if (random.nextBoolean()) {
                compare(transaction);
            }
        }
        if (random.nextInt(6) == 0) {
            expected = new TreeMap<>(committed);
            write(Change.NOTHING);
        } else {
            write(transaction.seal());
            committed = new TreeMap<>(expected);
        }
        compare(begin());
    }

    private void mutate(Transaction transaction) {
        Condition where = condition();
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> insert(transaction, random.nextInt(4) != 0);
            case 3, 4 ->
                update(
                        transaction,
                        "SET k = (k + 1) % " + KEYS + ", n = n + 1",
                        where,
                        old -> new Document(old.id, (old.k + 1) % KEYS, old.n + 1, old.blob, old.hasMap));
            case 5 -> {
                String blob = blob();
                update(
                        transaction,
                        "SET blob = '" + blob + "'",
                        where,
                        old -> new Document(old.id, old.k, old.n, blob, old.hasMap));
            }
            case 6 -> {
                boolean hasMap = random.nextBoolean();
                update(
                        transaction,
                        hasMap ? "SET m = " + MAP : "UNSET m",
                        where,
                        old -> new Document(old.id, old.k, old.n, old.blob, hasMap));
            }
            case 7 -> {
                execute(transaction, (random.nextBoolean() ? "DELETE" : "EVICT") + " FROM c WHERE " + where.text);
                expected.values().removeIf(where.holds);
            }
            default -> failHalfway(transaction, where);
        }
    }

    private void insert(Transaction transaction, boolean upserts) {
        TreeMap<Long, Document> inserted = new TreeMap<>();
        for (int count = random.nextInt(1, 16); count > 0; count--) {
            long id = random.nextInt(IDS);
            Document old = expected.get(id);
            inserted.put(id, new Document(id, random.nextInt(KEYS), 0, blob(), old != null && old.hasMap));
        }
        String text = "INSERT INTO c DOCUMENTS "
                + String.join(
                        ", ", inserted.values().stream().map(Document::literal).toList())
                + (upserts ? " ON ID CONFLICT DO UPDATE" : "");
        if (upserts || inserted.keySet().stream().noneMatch(expected::containsKey)) {
            execute(transaction, text);
            expected.putAll(inserted);
        } else {
            assertThatThrownBy(() -> execute(transaction, text)).hasMessageContaining("Identifier conflict");
        }
    }

    private void update(Transaction transaction, String change, Condition where, UnaryOperator<Document> inModel) {
        List<Document> returned =
                query(transaction, "UPDATE c " + change + " WHERE " + where.text + " RETURNING _id, k, n, blob, m");
        List<Document> updated = matching(where).stream().map(inModel).toList();
        assertThat(returned).as(where.text).containsExactlyInAnyOrderElementsOf(updated);
        updated.forEach(document -> expected.put(document.id, document));
    }

    /** An UPDATE that fails at one of its documents, and leaves the transaction as it was. */
    private void failHalfway(Transaction transaction, Condition where) {
        List<Document> documents = matching(where);
        if (!documents.isEmpty()) {
            long failing = documents.get(random.nextInt(documents.size())).id;
            String text = "UPDATE c APPLY visits INCREMENT BY CASE WHEN _id = " + failing
                    + " THEN 'text' ELSE 1 END SET k = 0, n = -1 WHERE " + where.text;
            assertThatThrownBy(() -> execute(transaction, text)).hasMessageContaining("to be an integer");
        }
    }

    private Condition condition() {
        int id = random.nextInt(IDS);
        int k = random.nextInt(KEYS);
        return switch (random.nextInt(7)) {
            case 0 -> new Condition("true", document -> true);
            case 1 -> new Condition("_id = " + id, document -> document.id == id);
            case 2 ->
                new Condition(
                        "_id > " + id + " AND _id <= " + (id + 9),
                        document -> document.id > id && document.id <= id + 9);
            case 3 -> new Condition("k = " + k, document -> document.k == k);
            case 4 -> new Condition("k >= " + k, document -> document.k >= k);
            case 5 ->
                new Condition("k IN (" + k + ", " + (k + 1) + ")", document -> document.k == k || document.k == k + 1);
            default ->
                new Condition("(k = " + k + " OR _id = " + id + ")", document -> document.k == k || document.id == id);
        };
    }

    /** Mostly a few bytes, now and then more than any tiny threshold. */
    private String blob() {
        return "x".repeat((int) Math.min(30_000, 10 / Math.pow(random.nextDouble(0.001, 1), 1.5)));
    }

    private List<Document> matching(Condition where) {
        return expected.values().stream().filter(where.holds).toList();
    }

    private void compare(Transaction transaction) {
        Condition where = condition();
        String select = "SELECT * FROM c WHERE " + where.text;
        assertThat(query(transaction, select + " ORDER BY _id DESC"))
                .as(select)
                .isEqualTo(matching(where).reversed());
        assertThat(query(transaction, "SELECT * FROM c WHERE k >= 0 ORDER BY k, _id"))
                .isEqualTo(expected.values().stream()
                        .sorted(Comparator.comparing(Document::k))
                        .toList());
        assertThat(number(execute(transaction, "SELECT COUNT(*) AS n FROM c")
                        .getFirst()
                        .get("n")))
                .isEqualTo(expected.size());
    }

    private static List<Document> query(Transaction transaction, String text) {
        return execute(transaction, text).stream().map(Document::of).toList();
    }

    /** Runs a statement as the SDK does in a transaction. */
    static List<Value.Struct> execute(Transaction transaction, String text) {
        Statement statement = Statement.prepare(text, StatementOptions.FLEXIBLE);
        transaction.savepoint();
        try (Result result = statement.execute((Target) transaction, Value.Struct.EMPTY, Limits.of(0, 64 << 20))) {
            return result.rest().stream().map(ResultRow::value).toList();
        } catch (IbidException e) {
            transaction.rollbackToSavepoint();
            throw e;
        }
    }

    private static long number(Value value) {
        return ((Value.Int) value).value();
    }
}
