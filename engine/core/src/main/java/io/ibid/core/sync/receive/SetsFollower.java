package io.ibid.core.sync.receive;

import io.ibid.core.auth.HeldSets;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Rules;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.env.Backoff;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Timers;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.peer.OwnSets;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.SetsStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A device's half of following sets. It first requests the buckets in which the server's sets differ from its own, and then
 * applies each difference. A change takes effect only as a whole, so a value that moves between sets evicts nothing. Loop
 * only.
 */
final class SetsFollower {
    /** A request names at most one bucket for so many bytes of its response. */
    private static final int BYTES_PER_BUCKET = 256;

    /** Responses stop growing once one takes this long, so that they stay within the server's deadline for the next request. */
    private static final long SLOW_RESPONSE_MS = 2_000;

    // Each exchange restarts the links to neighbours, so they back off while the server issues what it has not offered.
    private static final long FIRST_REPETITION_MS = 1_000;
    private static final long MAX_REPETITION_MS = 3_600_000;

    private sealed interface Phase extends CheckedPhase<Phase> {
        record AwaitingRoot() implements Phase {}

        /**
         * @param differing the buckets that are left, beginning with those of the request in flight
         * @param bytesMax starts small and doubles, so that a short session makes progress too
         */
        record Comparing(SetsStep.State goal, Deque<SetsStep.Wanted> differing, int bytesMax, long requestedAtMs)
                implements Phase {}

        /** @param pending the pending values of the {@link SetsFollower#draft} */
        record Following(SetMembers pending) implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return next instanceof Following || (next instanceof Comparing && !(this instanceof Following));
        }
    }

    private final ReceiveContext context;
    private final OwnSets own;
    private final Runnable onReady;

    private Phase phase = new Phase.AwaitingRoot();

    /** The own sets with the parts of the server's that have arrived. The next session continues with them. */
    private SetMembers draft = SetMembers.EMPTY;

    /** The gained values whose documents the server has begun to send, and that no applied unit has brought yet. */
    private SetMembers inTransfer = SetMembers.EMPTY;

    /** The hash of the credential that the server would issue; null until it has stated one. */
    private MerkleSet.@Nullable Hash offeredCredential;

    /** The offered and the held credential for which an exchange was requested last. */
    private List<MerkleSet.Hash> refreshed = List.of();

    /** The evaluation time of the held credential for which an exchange was requested last. */
    private long refreshedEvaluationMs;

    private final Backoff repetitions = new Backoff(FIRST_REPETITION_MS, MAX_REPETITION_MS);
    private Timers.Timer repetition = () -> {};

    /** @param onReady runs after READY, which SUBS and RESUME must follow */
    SetsFollower(ReceiveContext context, Runnable onReady) {
        this.context = context;
        this.own = context.access().ownSets();
        this.onReady = onReady;
    }

    void start() {
        own.setFollowed(true);
        SetMembers interrupted = context.registry().takeSetsDraft();
        draft = interrupted == null ? own.held().members() : interrupted;
    }

    void close() {
        repetition.cancel();
        if (!draft.equals(own.held().members())) {
            context.registry().keepSetsDraft(draft);
        }
        own.setFollowed(false);
    }

    void on(SetsStep step) {
        switch (step) {
            case SetsStep.Root root when phase instanceof Phase.AwaitingRoot -> onRoot(root);
            case SetsStep.Response response
            when phase instanceof Phase.Comparing comparing -> onResponse(comparing, response);
            case SetsStep.Difference page
            when phase instanceof Phase.Following following -> onDifference(following, page);
            default -> throw new ProtocolException("SETS out of order");
        }
    }

    // ---- comparing

    private void onRoot(SetsStep.Root root) {
        String user = context.access().login().grant().userId();
        if (!root.login()
                .equals(SetsStep.Root.loginHash(
                        user, context.access().ownPermissions().toValue()))) {
            context.session().onCredentialOutdated();
            context.session()
                    .fail(FaultCode.STOPPING, "the session restarts, because its token has other rules than the login");
            return;
        }
        SortedMap<String, MerkleSet> named = new TreeMap<>(draft.bySet());
        named.keySet().retainAll(root.sets().keySet());
        draft = new SetMembers(named);
        Deque<SetsStep.Wanted> differing = new ArrayDeque<>();
        root.sets().forEach((set, hash) -> compare(set, List.of(), hash, differing));
        requestNext(new Phase.Comparing(
                root.state(), differing, SyncThreshold.SETS_PAGE_BYTES.intValue(), context.monotonicMs()));
    }

    private void compare(String set, List<Integer> digits, MerkleSet.Hash theirs, Deque<SetsStep.Wanted> differing) {
        MerkleSet.Bucket ours = draft.of(set).bucket(digits);
        if (theirs.equals(MerkleSet.Hash.ZERO)) {
            replace(set, digits, List.of());
        } else if (!theirs.equals(ours.hash())) {
            differing.addFirst(
                    new SetsStep.Wanted(set, digits, ours.size())); // depth first, so that values arrive early
        }
    }

    private void replace(String set, List<Integer> digits, List<Value> values) {
        MerkleSet all = draft.of(set);
        draft = draft.with(
                set, all.minus(MerkleSet.of(all.bucket(digits).values())).plus(MerkleSet.of(values)));
    }

    private void requestNext(Phase.Comparing next) {
        if (next.differing.isEmpty()) {
            finishComparing(next.goal);
            return;
        }
        phase = phase.transitionTo(next, this);
        List<SetsStep.Wanted> first = next.differing.stream()
                .limit(1 + next.bytesMax / BYTES_PER_BUCKET)
                .toList();
        context.session().send(new Message.Sets(new SetsStep.Request(next.bytesMax, first)));
    }

    private void onResponse(Phase.Comparing comparing, SetsStep.Response response) {
        List<SetsStep.Content> contents = response.buckets();
        if (contents.isEmpty() || contents.size() > comparing.differing.size()) {
            throw new ProtocolException("SETS responds with " + contents.size() + " buckets");
        }
        Deque<SetsStep.Wanted> children = new ArrayDeque<>();
        for (SetsStep.Content content : contents) {
            SetsStep.Wanted wanted = comparing.differing.remove();
            if (content.children().isEmpty()) {
                replace(wanted.set(), wanted.digits(), content.values());
            } else if (wanted.digits().size() == MerkleSet.DIGITS) {
                throw new ProtocolException("SETS divides a bucket of one hash");
            }
            for (int digit = 0; digit < content.children().size(); digit++) {
                List<Integer> digits = new ArrayList<>(wanted.digits());
                digits.add(digit);
                compare(wanted.set(), digits, content.children().get(digit), children);
            }
        }
        children.forEach(comparing.differing::addFirst);
        boolean isSlow = context.monotonicMs() - comparing.requestedAtMs > SLOW_RESPONSE_MS;
        int bytesMax =
                isSlow ? comparing.bytesMax : (int) SyncThreshold.SETS_RESPONSE_BYTES.cap(2L * comparing.bytesMax);
        requestNext(new Phase.Comparing(comparing.goal, comparing.differing, bytesMax, context.monotonicMs()));
    }

    /** Many changed values are not named, since a reconciliation finds their documents at less cost and can resume. */
    private void finishComparing(SetsStep.State state) {
        HeldSets before = own.held();
        HeldSets changed = before.changedTo(draft, state.atMs());
        SetMembers lost = before.members().minus(draft);
        boolean fits =
                !SyncThreshold.SETS_READY_BYTES.isExceededBy(changed.pending().bytes() + lost.bytes());
        HeldSets next = fits ? changed : changed.withoutEpoch();
        apply(next, state);
        SetsStep ready =
                new SetsStep.Ready(next.epoch(), next.pending().toValue(), fits ? lost.toValue() : Value.Struct.EMPTY);
        context.session().send(new Message.Sets(ready));
        onReady.run();
    }

    // ---- following

    private void onDifference(Phase.Following following, SetsStep.Difference page) {
        SetMembers gained = SetMembers.ofValue(page.gained());
        SetMembers lost = SetMembers.ofValue(page.lost());
        SetMembers pending = page.epoch() == own.held().epoch()
                ? following.pending.minus(lost).plus(gained)
                : SetMembers.EMPTY;
        if (page.epoch() != own.held().epoch()) {
            inTransfer = inTransfer.plus(following.pending).plus(gained);
        }
        draft = draft.minus(lost).plus(gained);
        SetsStep.State result = page.result();
        if (result == null) {
            phase = phase.transitionTo(new Phase.Following(pending), this);
        } else {
            apply(new HeldSets(draft, pending, page.epoch(), result.atMs()), result);
        }
    }

    private void apply(HeldSets next, SetsStep.State state) {
        if (!next.members().hash().equals(state.members())) {
            throw new ProtocolException("SETS leads to other values than its hash states");
        }
        phase = phase.transitionTo(new Phase.Following(next.pending()), this);
        offeredCredential = state.credential();
        own.update(next);
        refreshCredentialIfOutdated();
    }

    /** A server starts no new epoch between a CUT and its response, so the unit has the documents of all earlier gains. */
    void onUnitApplied() {
        if (!inTransfer.isEmpty()) {
            inTransfer = SetMembers.EMPTY;
            context.refreshStatus();
        }
    }

    /** Omits the queries that may select a gained document which has yet to arrive. */
    SortedSet<QueryKey> withoutGains(SortedSet<QueryKey> queries) {
        SetMembers pending = own.held().pending();
        if (inTransfer.isEmpty() && pending.isEmpty()) {
            return queries;
        }
        Rules read = context.access().ownPermissions().read();
        SortedSet<QueryKey> rest = new TreeSet<>(queries);
        rest.removeIf(query -> Stream.of(inTransfer, pending)
                .anyMatch(
                        values -> !read.dependingOn(values, query.collection()).isEmpty()));
        return rest;
    }

    /**
     * Requests one exchange for each credential that differs from the offered one. An exchange brings the same values again
     * if they have returned for a moment, and the server sends no difference for a change that it has already reverted.
     */
    void refreshCredentialIfOutdated() {
        LoginSets login = context.access().login().sets();
        if (login == null || offeredCredential == null) {
            return;
        }
        List<MerkleSet.Hash> pair = List.of(offeredCredential, login.hash());
        boolean isRepetition = pair.equals(refreshed);
        if (isRepetition && login.evaluatedAtMs() == refreshedEvaluationMs) {
            return;
        }
        refreshed = pair;
        refreshedEvaluationMs = login.evaluatedAtMs();
        repetition.cancel();
        if (offeredCredential.equals(login.hash())) {
            return;
        }
        SessionContext session = context.session();
        if (isRepetition) {
            repetition = context.env()
                    .timers()
                    .after(repetitions.nextDelayMs(), () -> session.event(session::refreshCredential));
        } else {
            repetitions.reset();
            session.refreshCredential();
        }
    }

    @Override
    public String toString() {
        return "sets from " + context.remote().peerKey() + " " + phase.name() + " values=" + draft.size();
    }
}
