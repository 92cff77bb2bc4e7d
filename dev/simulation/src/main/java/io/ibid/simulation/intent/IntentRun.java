package io.ibid.simulation.intent;

import io.ibid.core.value.Json;
import io.ibid.simulation.intent.SaveRace.EditArrival;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run, in which the users of a server and four devices work on one order. Each step has its own random
 * numbers, so a failing run can be repeated with fewer steps.
 */
public final class IntentRun {
    private static final int STEPS = 48;
    private static final int RACES = 2;

    /** After this time, every peer's clock is beyond an earlier write, so that a save is the later one. */
    private static final long BEYOND_SKEW_US = 21_000_000;

    private static final long ROUND_US = 5_000_000;
    private static final int ROUNDS_MAX = 60;

    private final long seed;
    private final Set<IntentFeature> features;
    private final VirtualTime time = new VirtualTime();
    private final SimulatedNetwork network;
    private final boolean isMesh;
    private final List<OrderUser> users = new ArrayList<>();
    private final OrderHistory order = new OrderHistory();

    private IntentRun(long seed, Set<IntentFeature> features, @Nullable ReleaseLoader release) {
        this.seed = seed;
        this.features = features;
        SplittableRandom random = new SplittableRandom(seed);
        network = new SimulatedNetwork(time, random.split(), 200_000, 1L << 40);
        isMesh = random.nextBoolean();
        boolean isAllReleased = features.contains(IntentFeature.RELEASE_EVERYWHERE);
        for (OrderApp app : apps(isAllReleased ? OrderApp.OLD : OrderApp.RESTARTING)) {
            int number = users.size();
            StatementPeer peer = isAllReleased
                    ? Objects.requireNonNull(release).peer(time, network, random.split(), number)
                    : new CorePeer(time, network, random.split(), number);
            users.add(new OrderUser(number == 0 ? "server" : "device " + number, peer, app, features));
            if (features.contains(IntentFeature.LOGOUTS)) {
                peer.logIn();
            }
            start(number);
        }
    }

    /** Returns the apps of the server and the devices. Devices 1 and 3 have the same one. */
    private List<OrderApp> apps(OrderApp last) {
        if (features.contains(IntentFeature.APPS_WITHOUT_SCHEMA)) {
            OrderApp plain = OrderApp.UNDECLARED;
            return List.of(plain, plain, OrderApp.INLINE, plain, OrderApp.INLINE);
        }
        OrderApp backend = features.contains(IntentFeature.SERVER_WITHOUT_SCHEMA) ? OrderApp.UNDECLARED : OrderApp.NEW;
        return List.of(backend, OrderApp.NEW, OrderApp.OLD, OrderApp.NEW, last);
    }

    /**
     * Plays a seed, and returns its first violation.
     *
     * @param release the code for {@link IntentFeature#RELEASE_EVERYWHERE}
     */
    public static Optional<Violation> play(long seed, Set<IntentFeature> features, @Nullable ReleaseLoader release) {
        return play(seed, features, release, allSteps()).map(FailedPlay::violation);
    }

    /** Plays a seed. After a violation, it leaves out the needless steps, and fails with the remaining statements. */
    public static void verify(long seed, Set<IntentFeature> features, @Nullable ReleaseLoader release) {
        List<Integer> steps = allSteps();
        FailedPlay shortest = play(seed, features, release, steps).orElse(null);
        if (shortest == null) {
            return;
        }
        for (int length = STEPS / 2; length > 0; length /= 2) {
            for (int end = steps.size(); end > 0; end -= length) {
                List<Integer> fewer = new ArrayList<>(steps);
                fewer.subList(Math.max(0, end - length), end).clear();
                FailedPlay found = play(seed, features, release, fewer).orElse(null);
                if (found != null && found.violation.invariant().equals(shortest.violation.invariant())) {
                    steps = fewer;
                    shortest = found;
                }
            }
        }
        throw new AssertionError(
                "Seed " + seed + " with " + features + ": " + shortest.violation.getMessage() + "\n"
                        + String.join("\n", shortest.transcript),
                shortest.violation);
    }

    private record FailedPlay(Violation violation, List<String> transcript) {}

    /** The races are the last steps. */
    private static List<Integer> allSteps() {
        return IntStream.range(0, STEPS + RACES).boxed().toList();
    }

    private static Optional<FailedPlay> play(
            long seed, Set<IntentFeature> features, @Nullable ReleaseLoader release, List<Integer> steps) {
        IntentRun run = new IntentRun(seed, features, release);
        try {
            List<SaveRace> races = run.playSteps(steps, EditArrival.BEFORE_SAVE);
            if (!races.isEmpty()) {
                run = new IntentRun(seed, features, release);
                SaveRace.compare(races, run.playSteps(steps, EditArrival.AFTER_SAVE));
            }
            return Optional.empty();
        } catch (Violation violation) {
            return Optional.of(new FailedPlay(violation, run.order.transcript));
        }
    }

    private List<SaveRace> playSteps(List<Integer> steps, EditArrival arrival) {
        steps.stream().filter(step -> step < STEPS).forEach(this::step);
        users.forEach(user -> user.logIn(order));
        settle();
        checkAtRest();
        List<SaveRace> races = new ArrayList<>();
        steps.stream()
                .filter(step -> step >= STEPS && features.contains(IntentFeature.RACES))
                .forEach(step -> races.add(race(step, arrival)));
        if (!races.isEmpty() && !features.contains(IntentFeature.RELEASE_EVERYWHERE)) {
            races.add(raceWithLosingEdit(arrival));
        }
        return races;
    }

    /** A user frees a seat in a form. A colleague has assigned it before the guest whom that form shows. */
    private SaveRace raceWithLosingEdit(EditArrival arrival) {
        SplittableRandom random = randomOf(STEPS + RACES);
        int serial = 10 * (STEPS + RACES);
        OrderUser saver = users.get(1);
        order.transcript.add("- a losing edit reaches " + address(1) + " " + arrival);
        saver.create(order, random.split(), serial);
        settle();
        isolate(1);
        users.get(random.nextInt(2, users.size())).assignSeat(order, random.split(), serial + 1);
        time.runUntil(time.nowUs() + BEYOND_SKEW_US);
        saver.assignSeat(order, random.split(), serial + 2);
        Runnable save = saver.freeSeatInForm(order, random.split(), serial + 3);
        if (arrival == EditArrival.BEFORE_SAVE) {
            settle();
        }
        return outcomeOf(save, saver);
    }

    /** A user of the newest app saves a form, while a colleague changes the order. The peers begin and end at rest. */
    private SaveRace race(int step, EditArrival arrival) {
        SplittableRandom random = randomOf(step);
        int number = random.nextBoolean() ? 1 : 3;
        OrderUser saver = users.get(number);
        OrderUser colleague = users.get((number + random.nextInt(1, users.size())) % users.size());
        int serial = 10 * step;
        order.transcript.add("- the next edits reach " + address(number) + " " + arrival);
        saver.create(order, random.split(), serial);
        settle();
        Runnable save = saver.fillInForm(order, colleague, random.split(), serial + 1);
        if (arrival == EditArrival.AFTER_SAVE) {
            isolate(number);
        }
        if (features.contains(IntentFeature.DELETIONS) && random.nextInt(6) == 0) {
            colleague.delete(order, random.split(), serial + 2);
        } else if (colleague.hasForms() && random.nextBoolean()) {
            colleague.fillInForm(order, colleague, random.split(), serial + 2).run();
        } else {
            colleague.edit(order, random.split(), serial + 2);
        }
        time.runUntil(time.nowUs() + BEYOND_SKEW_US);
        saver.visit(order, screen -> {
            if (arrival == EditArrival.BEFORE_SAVE && !screen.hasReceivedAll()) {
                throw new Violation("convergence", "an edit does not reach " + address(number));
            }
        });
        return outcomeOf(save, saver);
    }

    private SaveRace outcomeOf(Runnable save, OrderUser saver) {
        save.run();
        settle();
        checkAtRest();
        List<SaveRace> outcome = new ArrayList<>();
        saver.visit(order, screen -> outcome.add(new SaveRace(screen.stored, screen.valuesAndSiblings())));
        return outcome.getFirst();
    }

    private SplittableRandom randomOf(int step) {
        return new SplittableRandom(seed * (STEPS + RACES) + step).split();
    }

    private void step(int step) {
        SplittableRandom random = randomOf(step);
        int number = random.nextInt(users.size());
        disturb(number, random.split());
        users.get(number).act(order, random.split(), step + 1);
        time.runUntil(time.nowUs() + random.nextLong(random.nextInt(3) == 0 ? 2_000_000 : 2_000));
    }

    private void disturb(int number, SplittableRandom random) {
        OrderUser user = users.get(number);
        switch (random.nextInt(30)) {
            case 0, 1 -> isolate(number);
            case 2 -> network.cut(address(number), address(random.nextInt(users.size())));
            case 3, 4, 5 -> network.healAll();
            case 6 -> network.resetOne();
            case 7 -> {
                order.transcript.add("- " + address(number) + " restarts");
                user.peer.kill(random.nextBoolean());
                start(number);
            }
            case 8, 9 -> {
                if (number > 0 && features.contains(IntentFeature.EVICTIONS)) {
                    user.visit(order, OrderScreen::evict);
                }
            }
            case 10, 11 -> {
                if (number > 0 && features.contains(IntentFeature.LOGOUTS)) {
                    user.logOut(order);
                }
            }
            default -> {
                if (random.nextBoolean()) {
                    user.logIn(order);
                }
            }
        }
    }

    private void isolate(int number) {
        for (int other = 0; other < users.size(); other++) {
            network.cut(address(number), address(other));
            network.cut(address(other), address(number));
        }
    }

    /** Each device dials the server, and in a mesh also the device before it. */
    private void start(int number) {
        users.get(number)
                .peer
                .start(IntStream.range(0, number)
                        .filter(other -> other == 0 || (isMesh && other == number - 1))
                        .mapToObj(IntentRun::address)
                        .toList());
    }

    /** Ends the faults, and waits until all peers have every write and show the same, or for a bounded time. */
    private void settle() {
        network.healAll();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            time.runUntil(time.nowUs() + ROUND_US);
            List<OrderScreen> screens = new ArrayList<>();
            users.forEach(user -> user.visit(order, screens::add));
            if (screens.stream()
                    .allMatch(screen -> screen.hasReceivedAll()
                            && screen.orderOrHusk().equals(screens.getFirst().orderOrHusk()))) {
                return;
            }
        }
    }

    /** Every intent counts now, whether or not a peer claims to have received it. */
    private void checkAtRest() {
        Set<String> copies = new TreeSet<>();
        for (OrderUser user : users) {
            user.visit(order, screen -> {
                screen.check(order.all(), screen.stored, /* isFinal= */ true);
                screen.read();
                copies.add(Json.write(screen.orderOrHusk()));
            });
        }
        if (copies.size() > 1) {
            throw new Violation("convergence", "the peers show " + copies);
        }
    }

    private static String address(int number) {
        return SimulatedPeer.ADDRESS + number;
    }
}
