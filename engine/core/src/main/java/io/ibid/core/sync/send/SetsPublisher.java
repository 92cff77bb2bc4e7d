package io.ibid.core.sync.send;

import io.ibid.core.auth.HeldSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Env;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.RemoteRights;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.SetsStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A server's half of following sets. It replicates the sets to the device, and decides by which of their values the lanes
 * send. It keeps the invariant of {@link HeldSets}: the lanes run only while the device was sent every change, so no CUT or
 * checkpoint overtakes a loss. Loop only.
 */
public final class SetsPublisher extends SetFilter {
    private static final int CHILDREN_BYTES = MerkleSet.FANOUT * 2 * Long.BYTES;

    private enum Phase implements CheckedPhase<Phase> {
        /** The device requests buckets of the sets that ROOT has named. */
        COMPARING,
        /** The device has sent READY, and gets each difference. */
        FOLLOWING;

        @Override
        public boolean canBecome(Phase next) {
            return this == COMPARING && next == FOLLOWING;
        }
    }

    /** What a device knows of its sets. */
    private record Replica(SetMembers members, SetMembers pending, long epoch, MerkleSet.Hash credential) {}

    private final Env env;
    private final SessionContext session;
    private final RemotePeer remote;
    private final RemoteRights rights;

    /** The unsent pages of one difference. */
    private final Queue<SetsStep.Difference> pages = new ArrayDeque<>(0);

    private Phase phase = Phase.COMPARING;
    private long epoch = HeldSets.NO_EPOCH;
    private MerkleSet.Hash credential;

    /** The device's replica once it has received the {@link #pages}. */
    private Replica announced;

    public SetsPublisher(Env env, SessionContext session, RemotePeer remote, FilledSets initial) {
        super(initial.full());
        this.env = env;
        this.session = session;
        this.remote = remote;
        this.rights = Objects.requireNonNull(remote.rights());
        this.credential = credentialOf(initial);
        this.announced = present();
    }

    /** Sends ROOT, once the session is open. */
    public void start() {
        announced = present();
        SortedMap<String, MerkleSet.Hash> hashes = new TreeMap<>();
        announced.members.bySet().forEach((name, set) -> hashes.put(name, set.hash()));
        MerkleSet.Hash login =
                SetsStep.Root.loginHash(remote.grant().userId(), sets.served().toValue());
        session.send(new Message.Sets(new SetsStep.Root(login, hashes, stateOf(announced))));
    }

    /** Must be called before the session reads the commit that has these sets. */
    public void changeTo(FilledSets next) {
        sets.changeTo(next.full());
        credential = credentialOf(next);
        rights.setServed(sets.served());
        rights.setPresent(next.full());
    }

    private MerkleSet.Hash credentialOf(FilledSets filled) {
        return filled.forLogin(env.clock().wallMs()).hash();
    }

    private Replica present() {
        return new Replica(sets.present(), sets.pending(), epoch, credential);
    }

    private SetsStep.State stateOf(Replica replica) {
        return new SetsStep.State(
                replica.members.hash(), replica.credential, env.clock().wallMs());
    }

    // ---- comparing

    boolean isComparing() {
        return phase == Phase.COMPARING;
    }

    void on(SetsStep step) {
        switch (step) {
            case SetsStep.Request request when isComparing() -> respond(request);
            case SetsStep.Ready ready when isComparing() -> onReady(ready);
            default -> throw new ProtocolException("SETS out of order");
        }
    }

    private void respond(SetsStep.Request request) {
        long bytesMax = Math.min(request.bytesMax(), SyncThreshold.SETS_RESPONSE_BYTES.value());
        if (session.queuedBytes() > 4 * SyncThreshold.FRAME_BYTES.value()) {
            throw new ProtocolException(FaultCode.LIMIT, "SETS requests buckets before the last response was read");
        }
        List<SetsStep.Content> contents = new ArrayList<>();
        long bytes = 0;
        for (SetsStep.Wanted wanted : request.buckets()) {
            MerkleSet set = announced.members.of(wanted.set());
            MerkleSet.Bucket bucket = set.bucket(wanted.digits());
            // Hashes save nothing in a small bucket, or in one of which the device lacks most values.
            long valueBytesMax = wanted.held() < bucket.size() / 2 ? bytesMax : Math.min(bytesMax, 2 * CHILDREN_BYTES);
            boolean sendsValues = bucket.size() <= 1 || bucket.bytes() <= valueBytesMax;
            bytes += sendsValues ? bucket.bytes() : CHILDREN_BYTES;
            if (bytes > bytesMax && !contents.isEmpty()) {
                break;
            }
            contents.add(
                    sendsValues
                            ? new SetsStep.Content(List.of(), bucket.values())
                            : new SetsStep.Content(bucket.childHashes(), List.of()));
        }
        session.send(new Message.Sets(new SetsStep.Response(contents)));
    }

    private void onReady(SetsStep.Ready ready) {
        phase = phase.transitionTo(Phase.FOLLOWING, this);
        SetMembers pending = SetMembers.ofValue(ready.pending());
        epoch = ready.epoch();
        announced = new Replica(announced.members, pending, epoch, announced.credential);
        if (epoch == HeldSets.NO_EPOCH) {
            sets.widen(); // no position has the new epoch, so the lanes have skipped nothing
            startEpoch();
        } else {
            sets.include(new ServedSets.Shift(pending, SetMembers.ofValue(ready.lost())));
        }
        rights.setServed(sets.served());
        announce();
    }

    private void startEpoch() {
        epoch = 1 + env.randomness().below(Long.MAX_VALUE);
    }

    // ---- following

    @Override
    ServedSets.Shift widen() {
        if (!pages.isEmpty()) {
            return ServedSets.Shift.NONE; // a new epoch must be announced before further values become pending
        }
        ServedSets.Shift shift = sets.widen();
        rights.setServed(sets.served());
        if (!shift.gained().isEmpty()) {
            startEpoch();
            enqueueDifference();
        }
        return shift;
    }

    @Override
    boolean announce() {
        while (!isAnnounced()) {
            if (pages.isEmpty()) {
                enqueueDifference();
            }
            if (SyncThreshold.LINK_QUEUE_BYTES.isExceededBy(session.queuedBytes())) {
                return false;
            }
            session.send(new Message.Sets(pages.remove()));
        }
        return true;
    }

    private boolean isAnnounced() {
        return pages.isEmpty() && announced.equals(present());
    }

    @Override
    boolean isSettled() {
        return super.isSettled() && isAnnounced();
    }

    private void enqueueDifference() {
        Replica next = present();
        if (isComparing() || (next.epoch != announced.epoch && !next.pending.isEmpty())) {
            throw new AssertionError("the device would misread a difference of its sets: " + this);
        }
        List<Value.Struct> gained =
                paged(next.members.minus(announced.members).plus(next.pending.minus(announced.pending)));
        List<Value.Struct> lost = paged(announced.members.minus(next.members));
        int last = Math.max(gained.size(), lost.size()) - 1;
        for (int i = 0; i <= last; i++) {
            pages.add(new SetsStep.Difference(
                    i < gained.size() ? gained.get(i) : Value.Struct.EMPTY,
                    i < lost.size() ? lost.get(i) : Value.Struct.EMPTY,
                    next.epoch,
                    i == last ? stateOf(next) : null));
        }
        announced = next;
    }

    /** Returns at least one page. */
    private static List<Value.Struct> paged(SetMembers members) {
        if (!SyncThreshold.SETS_PAGE_BYTES.isExceededBy(members.bytes())) {
            return List.of(members.toValue());
        }
        List<Value.Struct> parts = new ArrayList<>();
        members.bySet()
                .forEach((name, set) -> set.split(SyncThreshold.SETS_PAGE_BYTES.value())
                        .forEach(values -> parts.add(Value.Struct.EMPTY.with(name, new Value.Array(values)))));
        return parts;
    }

    // ---- the filter

    /**
     * A gained document is sent whole. If a lost value has covered it, the device may still hold it, and is asked by a delta
     * without content. That delta also brings the signature of a document that the device may no longer write.
     */
    @Override
    Plan plan(ServedSets.Shift shift, List<String> collections) {
        Permissions now = sets.served();
        Permissions kept = now.withMembers(now.members().minus(shift.gained()));
        Permissions before = now.withMembers(kept.members().plus(shift.lost()));
        Plan plan = new Plan(key -> {
            String collection = key.collection();
            if (!now.mayRead(collection, key.id())) {
                return null;
            }
            if (!kept.mayRead(collection, key.id())) {
                return before.mayRead(collection, key.id()) ? new SendQueue.Retry(key) : new SendQueue.Evicted(key);
            }
            boolean needsSignature = !now.mayWrite(collection, key.id()) && before.mayWrite(collection, key.id());
            return needsSignature ? new SendQueue.Retry(key) : null;
        });
        for (String collection : collections) {
            plan.search(collection, now.read(), shift.gained());
            if (remote.supportsSignedVersions()
                    && now.read().tag(collection) != now.write().tag(collection)) {
                plan.search(collection, before.write(), shift.lost());
            }
        }
        return plan;
    }

    @Override
    long tagOf(String collection) {
        return sets.served().read().namesSets(collection)
                        || sets.served().write().namesSets(collection)
                ? epoch
                : 0;
    }

    @Override
    public String toString() {
        return "sets to " + remote.peerKey() + " " + phase + " " + sets + " pages=" + pages.size();
    }
}
