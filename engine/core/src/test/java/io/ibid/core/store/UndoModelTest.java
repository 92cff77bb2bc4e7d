package io.ibid.core.store;

import static io.ibid.core.store.TestStore.increment;
import static io.ibid.core.store.TestStore.path;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.unset;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Modification;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.undo.SpanCommit;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs random histories twice: with a mistake and its undo, and without both. Devices edit the document and connect at
 * any time, but nobody edits while the mistake shows. Devices of an earlier release never amend a merge.
 */
class UndoModelTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 2_000 : 75;
    private static final int DEVICES = 3;

    enum Rules {
        /** Devices of an earlier release send their edits before they receive. */
        OLD_SENDS_FIRST,
        /** They receive first, and so send edits that are merged with the undo. Nobody edits after seeing the undo. */
        OLD_RECEIVES_FIRST,
        /** Devices of this release do either. */
        CURRENT,
        /** Anybody edits and syncs at any time. No history without the mistake corresponds, but replicas converge. */
        ANYTHING
    }

    @ParameterizedTest
    @EnumSource(Rules.class)
    void an_undo_gives_the_history_without_the_mistake(Rules rules) {
        for (int seed = 0; seed < SEEDS; seed++) {
            try (History history = new History(rules, seed)) {
                history.run();
            }
        }
    }

    private record Action(String text, Consumer<TestStore> statement) {
        static Action update(Modification modification) {
            return new Action(modification.toString(), store -> store.update("x", modification));
        }
    }

    /** A server, which is store 0, and its devices. */
    private static final class World {
        private final UndoneStore hub = new UndoneStore();
        private final List<TestStore> stores = new ArrayList<>(List.of(hub.server));
        private final long[][] sent = new long[DEVICES + 1][DEVICES + 1];

        World() {
            for (int device = 1; device <= DEVICES; device++) {
                stores.add(new TestStore(device + 1));
            }
        }

        /** Sends the changes since the last time, or whole documents if the receiver needs them. */
        void send(int from, int to, boolean isOld) {
            TestUnit unit = TestUnit.since(stores.get(from), sent[from][to]);
            if (stores.get(to).store.head().unit(unit) instanceof Need) {
                unit = TestUnit.since(stores.get(from), 0);
            }
            sent[from][to] = stores.get(from).store.head().commitId();
            if (to == 0) {
                hub.receive(unit);
            } else {
                unit.reception = isOld ? Reception.ALL : UndoneStore.settling(Reception.Settlement.OWN_EDITS);
                TestUnit.pull(stores.get(to), unit);
            }
        }
    }

    private static final class History implements AutoCloseable {
        private final Rules rules;
        private final Random random;
        private final World mistaken = new World();
        private final World reference = new World();
        private final StringBuilder log = new StringBuilder();

        /** The stores that may not edit at present. */
        private final boolean[] isBarred = new boolean[DEVICES + 1];

        /** Whether the mistake increments or restarts counters. Such a counter outlives a concurrent removal. */
        private final boolean changesCounters;

        private int values;

        History(Rules rules, int seed) {
            this.rules = rules;
            this.random = new Random(seed * 7919L);
            this.changesCounters = random.nextBoolean();
            log.append(rules).append(", seed ").append(seed);
        }

        void run() {
            edit(0, new Action("insert", store -> {
                store.upsert("{\"_id\":\"x\",\"a\":0,\"b\":0,\"m\":{\"p\":0,\"q\":0}}");
                store.update("x", new Modification.Restart(path("stock"), 100));
            }));
            syncAll();
            for (int i = random.nextInt(8); i > 0; i--) {
                int store = random.nextInt(DEVICES + 1);
                edit(store, addition());
                connect(store);
            }
            syncAll();
            log.append("\nsynced");
            steps();
            long first = mistaken.hub.server.store.head().commitId() + 1;
            for (int i = random.nextInt(3); i >= 0; i--) {
                makeMistake();
                steps();
            }
            long last = mistaken.hub.server.store.head().commitId();
            undo(first, last);
            isBarred[0] = rules == Rules.OLD_RECEIVES_FIRST;
            steps();
            steps();
            syncAll();
            check();
            long head = mistaken.hub.server.store.head().commitId();
            undo(first, last);
            if (rules != Rules.ANYTHING) {
                assertThat(mistaken.hub.server.store.head().commitId())
                        .as("%s", log)
                        .isEqualTo(head);
            }
        }

        private void undo(long first, long last) {
            tick("undo");
            mistaken.hub.undo(first, last, origin -> rules == Rules.ANYTHING || origin.equals(SpanCommit.SERVER));
        }

        private void makeMistake() {
            Action action = switch (random.nextInt(changesCounters ? 8 : 5)) {
                case 0, 1 -> new Action("delete", store -> store.delete("x"));
                case 2 -> Action.update(set(oneOf("a", "b", "c", "m.p", "m"), "\"wrong\""));
                case 3 -> Action.update(unset(oneOf("a", "m", "m.p", "stock", "sold", "cash")));
                case 4 ->
                    new Action("upsert", store -> {
                        if (store.record("x").isVisible(true)) {
                            store.upsert("{\"_id\":\"x\",\"a\":\"wrong\",\"d\":\"wrong\"}");
                        }
                    });
                case 5 -> Action.update(increment(oneOf("stock", "sold"), 1_000));
                case 6 -> Action.update(new Modification.PnIncrement(path("cash"), Value.of(1_000)));
                default -> Action.update(new Modification.Restart(path(oneOf("stock", "sold")), 5_000));
            };
            tick("mistake: " + action.text());
            action.statement().accept(mistaken.hub.server);
            isBarred[0] = true;
        }

        private void steps() {
            for (int i = random.nextInt(5); i > 0; i--) {
                int store = random.nextInt(DEVICES + 1);
                if (rules == Rules.ANYTHING && random.nextBoolean()) {
                    send(store, (store + 1 + random.nextInt(DEVICES)) % (DEVICES + 1));
                } else if (random.nextInt(3) == 0) {
                    connect(store);
                } else if (rules == Rules.ANYTHING || !isBarred[store]) {
                    edit(store, random.nextInt(5) == 0 ? removal() : addition());
                }
            }
        }

        private Action addition() {
            return switch (random.nextInt(6)) {
                case 0, 1 -> Action.update(set(oneOf("a", "b", "c", "m.p", "m.r"), String.valueOf(++values)));
                case 2, 3, 4 -> Action.update(increment(oneOf("stock", "sold"), -1 - random.nextInt(9)));
                default -> Action.update(new Modification.PnIncrement(path("cash"), Value.of(1 + random.nextInt(9))));
            };
        }

        private Action removal() {
            if (rules == Rules.ANYTHING) {
                return switch (random.nextInt(4)) {
                    case 0 -> new Action("delete", store -> store.delete("x"));
                    case 1 -> new Action("upsert", store -> store.upsert("{\"_id\":\"x\",\"a\":-1}"));
                    case 2 -> Action.update(new Modification.Restart(path("stock"), 50));
                    default -> Action.update(unset(oneOf("a", "m", "stock", "cash")));
                };
            }
            // Nobody writes this field, so a removal has seen every value.
            return Action.update(unset("m.q"));
        }

        private String oneOf(String... fields) {
            return fields[random.nextInt(fields.length)];
        }

        private void edit(int store, Action action) {
            tick(store + ": " + action.text());
            action.statement().accept(mistaken.stores.get(store));
            action.statement().accept(reference.stores.get(store));
        }

        private void connect(int device) {
            if (device > 0) {
                if (rules == Rules.OLD_RECEIVES_FIRST || (rules != Rules.OLD_SENDS_FIRST && random.nextBoolean())) {
                    send(0, device);
                }
                send(device, 0);
                send(0, device);
                isBarred[device] = isBarred[0];
            }
        }

        private void send(int from, int to) {
            tick(from + " -> " + to);
            boolean isOld = rules == Rules.ANYTHING ? to == 1 : rules != Rules.CURRENT;
            mistaken.send(from, to, isOld);
            reference.send(from, to, isOld);
        }

        private void syncAll() {
            for (int i = 0; i < 2 * DEVICES; i++) {
                connect(1 + i % DEVICES);
            }
        }

        private void tick(String event) {
            log.append("; ").append(event);
            for (World world : List.of(mistaken, reference)) {
                world.stores.forEach(store -> store.clock.nowMs += 10);
            }
        }

        private void check() {
            TestStore server = mistaken.hub.server;
            for (TestStore store : mistaken.stores) {
                assertThat(store.record("x").vv())
                        .as("%s", log)
                        .isEqualTo(server.record("x").vv());
                assertThat(store.record("x").document().slots().live())
                        .as("%s", log)
                        .isEqualTo(server.record("x").document().slots().live());
                assertThat(store.read("x")).as("%s", log).isEqualTo(server.read("x"));
                try (Published published = store.store.published()) {
                    assertThat(LossTable.rows(published.image().snapshot()))
                            .as("%s", log)
                            .isEmpty();
                }
            }
            if (rules != Rules.ANYTHING) {
                assertThat(server.read("x")).as("%s", log).isEqualTo(reference.hub.server.read("x"));
                assertThat(server.record("x").isVisible(true)).as("%s", log).isTrue();
            }
        }

        @Override
        public void close() {
            mistaken.stores.forEach(TestStore::close);
            reference.stores.forEach(TestStore::close);
        }
    }
}
