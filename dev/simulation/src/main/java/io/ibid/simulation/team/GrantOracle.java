package io.ibid.simulation.team;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks M5: no commit of the server gives a user a right by that user's own forbidden write.
 * Conversely, the server undoes no change that its author may write. One thread.
 */
final class GrantOracle {
    static final String BACKEND = "the backend";

    private final VirtualTime time;
    private final KnownAuthors authors;
    private final Checks checks;

    /** The writes that no server has committed yet. */
    private final Map<DocumentKey, List<Event>> inFlight = new HashMap<>();

    /** The writes that a server has committed. */
    private final Map<DocumentKey, List<Event>> committed = new HashMap<>();

    /** The events of all writes, and those that servers have added. */
    private final Set<Dot> known = new HashSet<>();

    /** @param canGrant false for a note or a removal */
    private record Event(Dot dot, String author, boolean canGrant, String device, StoreId store, long writtenUs) {
        @Override
        public String toString() {
            return author + (canGrant ? "'s grant on " : "'s write on ") + device;
        }
    }

    GrantOracle(VirtualTime time, KnownAuthors authors, Checks checks) {
        this.time = time;
        this.authors = authors;
        this.checks = checks;
    }

    void onWritten(String device, StoreId store, String author, DocumentKey key, Dot dot, boolean canGrant) {
        known.add(dot);
        authors.onClockRead(HybridClock.milliseconds(dot.hlc()));
        inFlight.computeIfAbsent(key, first -> new ArrayList<>())
                .add(new Event(dot, author, canGrant, device, store, time.nowUs()));
    }

    void onCommit(Commit commit) {
        Map<DocumentKey, List<Event>> arrived = new LinkedHashMap<>();
        for (Touch touch : commit.touched()) {
            DocumentKey key = touch.key();
            VersionVector before = versionOf(commit.before(), key);
            VersionVector after = versionOf(commit.after(), key);
            List<Event> waiting = inFlight.getOrDefault(key, new ArrayList<>());
            moveUnobserved(key, waiting, before);
            Predicate<Event> isNew = event -> after.covers(event.dot()) && !before.covers(event.dot());
            List<Event> events = waiting.stream().filter(isNew).toList();
            waiting.removeAll(events);
            if (!events.isEmpty()) {
                // A restored server gets a lost grant of another user together with the writes that build on it.
                Stream<Event> returned =
                        committed.getOrDefault(key, List.of()).stream().filter(isNew);
                arrived.put(key, Stream.concat(returned, events.stream()).toList());
                if (!areOnlySettlements(after.filter(dot -> !before.covers(dot) && known.add(dot)))) {
                    checkUndo(commit, key, withContested(key, events, before, after));
                }
                committed.computeIfAbsent(key, first -> new ArrayList<>()).addAll(events);
            }
        }
        if (commit.origin() != null && !arrived.isEmpty()) {
            TeamSchema.USERS.forEach(user -> checkGains(commit, arrived, user));
        }
    }

    /** A new leader takes the last commits of its predecessor from the log, so no listener hears of those. */
    private void moveUnobserved(DocumentKey key, List<Event> waiting, VersionVector before) {
        List<Event> unobserved =
                waiting.stream().filter(event -> before.covers(event.dot())).toList();
        waiting.removeAll(unobserved);
        committed.computeIfAbsent(key, first -> new ArrayList<>()).addAll(unobserved);
    }

    /** An arriving removal lets the server undo the earlier write of the removed user that is concurrent with it. */
    private List<Event> withContested(DocumentKey key, List<Event> arrived, VersionVector before, VersionVector after) {
        Predicate<Dot> isUndoneNow =
                UndoActors.undoneIn(after).and(UndoActors.undoneIn(before).negate());
        List<Event> events = new ArrayList<>(arrived);
        committed.getOrDefault(key, List.of()).stream()
                .filter(event -> isUndoneNow.test(event.dot()))
                .forEach(events::add);
        return events;
    }

    /** A merge that settles a late edit against an earlier undo adds an event too, but takes no change back. */
    private static boolean areOnlySettlements(VersionVector added) {
        return !UndoActors.occurIn(added)
                && added.filter(dot -> !UndoActors.contains(dot.actor())).isEmpty();
    }

    private static VersionVector versionOf(Published state, DocumentKey key) {
        Record record = state.record(key);
        return record == null ? VersionVector.EMPTY : record.vv();
    }

    private void checkUndo(Commit commit, DocumentKey key, List<Event> events) {
        checks.count("M5 undone changes");
        if (events.stream()
                .allMatch(event -> isAttributed(event)
                        && mayWrite(new MembershipModel(commit.before(), event.author()), key)
                        && mayWrite(new MembershipModel(commit.after(), event.author()), key))) {
            checks.report(
                    "M3", "commit " + commit.id() + " undoes the rightful " + events + " in " + TeamSchema.name(key));
        }
    }

    /**
     * Leaves the user's own grants out, and then admits those that the user may write, until no further one is found. A
     * user may have used a right before giving it up, so the user's own removals need not count.
     */
    private void checkGains(Commit commit, Map<DocumentKey, List<Event>> arrived, String user) {
        Map<DocumentKey, List<Event>> suspects = new LinkedHashMap<>(arrived);
        suspects.values().removeIf(events -> !isSuspect(events, user));
        if (suspects.values().removeIf(events -> !events.stream().allMatch(this::isAttributed))) {
            checks.count("M5 exempt as of unknown authors");
        }
        if (suspects.isEmpty()) {
            return;
        }
        checks.count("M5 own grants");
        MembershipModel before = new MembershipModel(commit.before(), user);
        admit(suspects, before);
        MembershipModel rightful;
        MembershipModel beforeHandover;
        do {
            beforeHandover = new MembershipModel(
                    key -> (suspects.containsKey(key) || isGivenUp(arrived.get(key), user)
                                    ? commit.before()
                                    : commit.after())
                            .record(key),
                    user);
            rightful = new MembershipModel(
                    key -> (suspects.containsKey(key) ? commit.before() : commit.after()).record(key), user);
        } while (admit(suspects, rightful) || admit(suspects, beforeHandover));
        MembershipModel after = new MembershipModel(commit.after(), user);
        for (DocumentKey key : TeamSchema.OF_COMPANY) {
            if ((after.mayReadAtAllTimes(key) && !rightful.mayRead(key, ClockRange.ALWAYS))
                    || (mayWrite(after, key) && !mayWrite(rightful, key))) {
                List<String> causes = suspects.entrySet().stream()
                        .map(suspect -> TeamSchema.name(suspect.getKey()) + " " + suspect.getValue())
                        .toList();
                checks.report(
                        "M5",
                        "commit " + commit.id() + " gives " + user + " " + TeamSchema.name(key) + " by " + causes);
            }
        }
    }

    private static boolean isGivenUp(@Nullable List<Event> events, String user) {
        return events != null
                && events.stream()
                        .allMatch(event -> !event.canGrant() && event.author().equals(user));
    }

    private boolean isAttributed(Event event) {
        return authors.knows(
                event.device(), event.store(), event.author(), event.dot().hlc(), event.writtenUs());
    }

    /** A grant by another user always passes, since the server cannot tell an accomplice from an offline admin. */
    private static boolean isSuspect(List<Event> events, String user) {
        List<String> granters =
                events.stream().filter(Event::canGrant).map(Event::author).toList();
        return !granters.isEmpty() && granters.stream().allMatch(user::equals);
    }

    /** Returns whether it has removed a suspect. */
    private static boolean admit(Map<DocumentKey, List<Event>> suspects, MembershipModel rights) {
        return suspects.keySet().removeIf(key -> mayWrite(rights, key));
    }

    private static boolean mayWrite(MembershipModel rights, DocumentKey key) {
        return rights.mayWrite(key, MembershipModel.MUCH_LATER_MS);
    }
}
