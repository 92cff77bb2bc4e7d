package io.ibid.simulation.intent;

import io.ibid.core.value.Value;
import io.ibid.simulation.intent.OrderDraft.OrderEdit;
import io.ibid.simulation.intent.StatementPeer.StatementReply;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A user of one peer, who works on orders with the guide's statements. */
final class OrderUser {
    final StatementPeer peer;
    private final String name;
    private final OrderApp app;
    private final Set<IntentFeature> features;

    /** The copy that the open form has read, or null. */
    private Value.@Nullable Struct openForm;

    OrderUser(String name, StatementPeer peer, OrderApp app, Set<IntentFeature> features) {
        this.name = name + " (" + app + ")";
        this.peer = peer;
        this.app = app;
        this.features = features;
    }

    /** Runs a transaction on an order. */
    void visit(OrderHistory order, Consumer<OrderScreen> work) {
        peer.transact(OrderHistory.ID, transaction -> work.accept(new OrderScreen(name, app, order, transaction)));
    }

    /** Does one random thing with an order. No other call has the same {@code serial}. */
    void act(OrderHistory order, SplittableRandom random, int serial) {
        visit(order, screen -> new UserTurn(screen, random, serial).play());
    }

    private final class UserTurn {
        private final OrderScreen screen;
        private final SplittableRandom random;
        private final int serial;
        private final Intent intent;

        UserTurn(OrderScreen screen, SplittableRandom random, int serial) {
            this.screen = screen;
            this.random = random;
            this.serial = serial;
            intent = screen.newIntent();
        }

        void play() {
            Value.Struct shown = screen.read();
            Value.Struct form = openForm;
            int choice = random.nextInt(100);
            if (choice < 35 && form != null) {
                save(form, shown);
            } else if (shown.isEmpty() || choice >= 97) {
                create();
            } else if (choice >= 90 && features.contains(IntentFeature.DELETIONS)) {
                intent.removed.add(Intent.ORDER);
                screen.write(intent, "DELETE FROM orders" + screen.where(), Map.of(), false);
            } else if (choice >= 75 && choice < 90 && app == OrderApp.UNDECLARED) {
                if (random.nextBoolean() && screen.isCounter("guests")) {
                    setCounter(shown);
                } else {
                    // The devices' value stays as it is, so the intent is empty. Both sides must warn instead.
                    update("SET position = {'lat': " + serial + "}", false);
                }
            } else if (choice >= 85 && choice < 90 && features.contains(IntentFeature.STOCKTAKING)) {
                setCounter(shown);
            } else {
                OrderDraft draft = draft(shown);
                List<OrderEdit> edits = possibleEdits();
                OrderEdit edit = random.nextInt(4) == 0 ? OrderEdit.COUNT : edits.get(random.nextInt(edits.size()));
                if (app != OrderApp.UNDECLARED || edit != OrderEdit.POSITION) {
                    draft.edit(edit).ifPresent(clause -> update(clause, draft.replacesHiddenValues()));
                }
            }
            if (form == null && !shown.isEmpty() && !app.isReleased() && features.contains(IntentFeature.FORMS)) {
                openForm = shown;
            }
        }

        private void create() {
            OrderDraft draft = draft(Value.Struct.EMPTY.with("_id", Value.of(OrderHistory.ID)));
            draft.create();
            boolean isNew = screen.stored.isEmpty();
            String policy = isNew && random.nextBoolean() ? "" : " ON ID CONFLICT DO NOTHING";
            intent.isCreation = isNew;
            screen.write(
                    intent.isCreation ? intent : screen.newIntent(),
                    app.insertDirective() + "INSERT INTO " + app.collection() + " DOCUMENTS (:order)" + policy,
                    Map.of("order", draft.copy()),
                    false);
        }

        /** A stocktaking may also confirm the number that is shown. */
        private void setCounter(Value.Struct shown) {
            long number = random.nextInt(4) == 0 && shown.get("guests") instanceof Value.Int(long same)
                    ? same
                    : largeNumber();
            intent.set.put("guests", number);
            update((random.nextBoolean() ? "SET guests = " : "APPLY guests RESTART WITH ") + number, false);
        }

        private void save(Value.Struct read, Value.Struct shown) {
            openForm = null;
            OrderDraft draft = draft(read);
            for (OrderEdit edit : possibleEdits()) {
                if (random.nextInt(3) == 0) {
                    draft.edit(edit);
                }
            }
            if (!commonLines(read, shown).equals(commonLines(shown, read))) {
                intent.sequence = List.of();
            }
            intent.sequence = intent.sequence.stream()
                    .filter(line -> OrderValues.lineIds(shown).contains(line)
                            || !OrderValues.lineIds(read).contains(line))
                    .toList();
            if (features.contains(IntentFeature.UPSERTS)) {
                screen.write(
                        intent,
                        "INSERT INTO orders DOCUMENTS (:edited) ON ID CONFLICT DO UPDATE_LOCAL_DIFF",
                        Map.of("edited", draft.copy()),
                        draft.replacesHiddenValues());
                return;
            }
            String save = "UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id";
            Map<String, Value> arguments =
                    Map.of("read", read, "edited", draft.copy(), "id", Value.of(OrderHistory.ID));
            if (shown.isEmpty()) {
                screen.requireNoDocument(save, arguments);
                return;
            }
            // A user does not mean to free a seat that a colleague has given to another guest since the reading.
            Map<String, Value> before = OrderValues.byPath(read);
            Map<String, Value> now = OrderValues.byPath(shown);
            intent.removed.removeIf(
                    path -> path.startsWith("seats.") && !Objects.equals(before.get(path), now.get(path)));
            StatementReply reply = screen.write(intent, save, arguments, draft.replacesHiddenValues());
            if (reply.error() == null && random.nextBoolean()) {
                openForm = draft.copy(); // the form stays open
            }
        }

        /** Without a schema, an app sees no list, and only a stored value tells a save the type of its field. */
        private List<OrderEdit> possibleEdits() {
            return Stream.of(OrderEdit.values())
                    .filter(edit -> switch (edit) {
                        case NOTE, SEAT -> true;
                        case ROWS -> features.contains(IntentFeature.ARRAYS);
                        case COUNT -> app != OrderApp.UNDECLARED || screen.isUndivided("guests");
                        case POSITION -> app != OrderApp.UNDECLARED || screen.isUndivided("position");
                        default -> app != OrderApp.UNDECLARED;
                    })
                    .toList();
        }

        private void update(String clause, boolean mayBeRejected) {
            screen.write(intent, "UPDATE " + app.collection() + " " + clause + screen.where(), Map.of(), mayBeRejected);
        }

        private OrderDraft draft(Value.Struct copy) {
            return new OrderDraft(app, random, intent, screen.stored, copy, serial);
        }

        /** Returns a number that no counting reaches. */
        private long largeNumber() {
            return serial * 1_000_000L;
        }
    }

    private static List<String> commonLines(Value.Struct order, Value.Struct other) {
        return OrderValues.lineIds(order).stream()
                .filter(OrderValues.lineIds(other)::contains)
                .toList();
    }
}
