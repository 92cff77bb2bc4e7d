package io.ibid.simulation.intent;

import io.ibid.core.value.Value;
import io.ibid.simulation.intent.OrderDraft.OrderEdit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A user of one peer, who works on orders with the guide's statements. */
final class OrderUser {
    private static final int EDITS_MAX = 5;
    private static final String CONTESTED_SEAT = "s0";

    final StatementPeer peer;
    private final String name;
    private final OrderApp app;
    private final Set<IntentFeature> features;

    /** The copy that the open form has read, or null. */
    private Value.@Nullable Struct openForm;

    private boolean isLoggedOut;

    OrderUser(String name, StatementPeer peer, OrderApp app, Set<IntentFeature> features) {
        this.name = name + " (" + app + ")";
        this.peer = peer;
        this.app = app;
        this.features = features;
    }

    /** Runs a transaction on an order. */
    void visit(OrderHistory order, Consumer<OrderScreen> work) {
        peer.transact(
                OrderHistory.ID,
                transaction -> work.accept(new OrderScreen(name, app, isLoggedOut, order, transaction)));
    }

    /** Does one random thing with an order. No other call has the same {@code serial}. */
    void act(OrderHistory order, SplittableRandom random, int serial) {
        visit(order, screen -> new UserTurn(screen, random, serial).play());
    }

    /** Creates the order, unless the user sees one. */
    void create(OrderHistory order, SplittableRandom random, int serial) {
        visit(order, screen -> new UserTurn(screen, random, serial).create());
    }

    /**
     * Makes different edits of the order, which must exist, with the serials from this one on. None takes another back,
     * because a form cannot tell a restored value from the one that it has read.
     */
    void edit(OrderHistory order, SplittableRandom random, int firstSerial) {
        Set<OrderEdit> made = EnumSet.noneOf(OrderEdit.class);
        IntStream.range(firstSerial, firstSerial + EDITS_MAX)
                .forEach(serial ->
                        visit(order, screen -> new UserTurn(screen, random, serial).edit(screen.read(), made::add)));
    }

    void delete(OrderHistory order, SplittableRandom random, int serial) {
        visit(order, screen -> new UserTurn(screen, random, serial).delete());
    }

    /**
     * Reads the order, which must exist, and edits it in a form. Returns the action that saves the form. Its intent
     * follows only what the form has read, whatever arrives until the save.
     */
    Runnable fillInForm(OrderHistory order, OrderUser colleague, SplittableRandom random, int serial) {
        // A save keeps the hidden rows that it finds, so the order of arrival matters if another app changes those.
        Set<OrderEdit> omitted = colleague.app == app ? Set.of() : Set.of(OrderEdit.ROWS);
        return openForm(order, random, serial, (turn, read) -> turn.fillIn(read, omitted));
    }

    /** Gives a seat of the order, which must exist, to a new guest. */
    void assignSeat(OrderHistory order, SplittableRandom random, int serial) {
        visit(order, screen -> {
            UserTurn turn = new UserTurn(screen, random, serial);
            turn.update(turn.draft(screen.read()).changeSeat(CONTESTED_SEAT, /* frees= */ false), false);
        });
    }

    /** As {@link #fillInForm}, but frees the seat of {@link #assignSeat}. */
    Runnable freeSeatInForm(OrderHistory order, SplittableRandom random, int serial) {
        return openForm(order, random, serial, (turn, read) -> {
            OrderDraft draft = turn.draft(read);
            draft.changeSeat(CONTESTED_SEAT, /* frees= */ true);
            return draft;
        });
    }

    private Runnable openForm(
            OrderHistory order,
            SplittableRandom random,
            int serial,
            BiFunction<UserTurn, Value.Struct, OrderDraft> edits) {
        List<Consumer<OrderScreen>> save = new ArrayList<>();
        visit(order, screen -> {
            UserTurn turn = new UserTurn(screen, random, serial);
            Value.Struct read = screen.read();
            OrderDraft draft = edits.apply(turn, read);
            save.add(present -> turn.save(present, read, draft));
        });
        return () -> visit(order, save.getFirst());
    }

    boolean hasForms() {
        return !app.restartsCounters();
    }

    void logOut(OrderHistory order) {

        if (!isLoggedOut) {
            order.transcript.add("- " + name + " logs out");
            isLoggedOut = true;
            peer.logOut();
        }
    }

    void logIn(OrderHistory order) {
        if (isLoggedOut) {
            order.transcript.add("- " + name + " logs in");
            isLoggedOut = false;
            peer.logIn();
        }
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
                saveOpenForm(form, shown);
            } else if (shown.isEmpty() || choice >= 97) {
                create();
            } else if (choice >= 90 && features.contains(IntentFeature.DELETIONS)) {
                delete();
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
                edit(shown, any -> true);
            }
            if (form == null && !shown.isEmpty() && hasForms() && features.contains(IntentFeature.FORMS)) {
                openForm = shown;
            }
        }

        void edit(Value.Struct shown, Predicate<OrderEdit> isAllowed) {
            OrderDraft draft = draft(shown);
            List<OrderEdit> edits = possibleEdits();
            OrderEdit edit = random.nextInt(4) == 0 ? OrderEdit.COUNT : edits.get(random.nextInt(edits.size()));
            if (isAllowed.test(edit) && (app != OrderApp.UNDECLARED || edit != OrderEdit.POSITION)) {
                draft.edit(edit).ifPresent(clause -> update(clause, draft.replacesHiddenValues()));
            }
        }

        void delete() {
            intent.removed.add(Intent.ORDER);
            screen.write(intent, "DELETE FROM orders" + screen.where(), Map.of(), false);
        }

        void create() {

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

        /** Edits the copy that a form has read. */
        OrderDraft fillIn(Value.Struct read, Set<OrderEdit> omitted) {
            OrderDraft draft = draft(read);
            for (OrderEdit edit : possibleEdits()) {
                // Without a declaration, a form cannot tell a count from another number until a counter is stored.
                boolean overwritesCount =
                        edit == OrderEdit.COUNT && app == OrderApp.UNDECLARED && !screen.isCounter("guests");
                if (random.nextInt(3) == 0 && !overwritesCount && !omitted.contains(edit)) {
                    draft.edit(edit);
                }
            }
            return draft;
        }

        private void saveOpenForm(Value.Struct read, Value.Struct shown) {
            openForm = null;
            OrderDraft draft = fillIn(read, Set.of());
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
            // A user does not mean to free a seat that a colleague has given to another guest since the reading.
            Map<String, Value> before = OrderValues.byPath(read);
            Map<String, Value> now = OrderValues.byPath(shown);
            intent.removed.removeIf(
                    path -> path.startsWith("seats.") && !Objects.equals(before.get(path), now.get(path)));
            if (save(screen, read, draft) && random.nextBoolean()) {
                openForm = draft.copy(); // the form stays open
            }
        }

        /** Saves a form, in this turn's transaction or a later one, and returns whether that has succeeded. */
        boolean save(OrderScreen present, Value.Struct read, OrderDraft draft) {
            String save = "UPDATE " + app.collection() + " APPLY CHANGES FROM :read TO :edited WHERE _id = :id";
            Map<String, Value> arguments =
                    Map.of("read", read, "edited", draft.copy(), "id", Value.of(OrderHistory.ID));
            if (present.stored.isEmpty()) {
                present.requireNoDocument(save, arguments);
                return false;
            }
            intent.read = OrderValues.byPath(read.with("lines", Value.MISSING));
            return present.write(intent, save, arguments, draft.replacesHiddenValues())
                            .error()
                    == null;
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
