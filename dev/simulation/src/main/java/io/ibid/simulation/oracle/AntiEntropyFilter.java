package io.ibid.simulation.oracle;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps anti-entropy from hiding a lost change. It removes the {@linkplain Oracle#overdue overdue} documents from each
 * WANT of an anti-entropy round, so I4 finds them missing unless the regular protocol delivers them. Copies that no
 * query selects, and changes in flight, stay in the WANT. Each process has its own filter.
 */
public final class AntiEntropyFilter implements Interceptor {

    private final Oracle oracle;
    private final SimulatedPeer peer;
    private final Inspection inspection;
    private final IdentityHashMap<SessionContext, State> sessions = new IdentityHashMap<>();

    private static final class State {
        private Message.@Nullable Hello own;
        private Message.@Nullable Hello remote;

        /**
         * By lane: the queries whose backfill RESUME_OK has started, until the lane's CUT. A reconciliation of any
         * other query is anti-entropy.
         */
        private final Map<Integer, List<Long>> backfills = new TreeMap<>();

        private final Set<Long> antiEntropy = new TreeSet<>();
    }

    public AntiEntropyFilter(Oracle oracle, SimulatedPeer peer, Inspection inspection) {
        this.inspection = inspection;
        this.oracle = oracle;
        this.peer = peer;
    }

    private State state(SessionContext session) {
        return sessions.computeIfAbsent(session, first -> new State());
    }

    @Override
    public Message inbound(SessionContext session, Message message) {
        if (message instanceof Message.Hello hello) {
            state(session).remote = hello;
        } else if (message instanceof Message.ResumeOk opened) {
            state(session)
                    .backfills
                    .computeIfAbsent(opened.lane(), lane -> new ArrayList<>())
                    .addAll(opened.queries());
        } else if (message instanceof Message.Cut cut) {
            state(session).backfills.remove(cut.backfillLane());
        }
        return message;
    }

    @Override
    public Message outbound(SessionContext session, Message message) {
        if (message instanceof Message.Hello hello) {
            state(session).own = hello;
        } else if (message instanceof Message.Recon(long query, ReconStep step)) {
            State state = state(session);
            if (step instanceof ReconStep.Open) {
                if (state.backfills.values().stream().anyMatch(queries -> queries.contains(query))) {
                    state.antiEntropy.remove(query);
                } else {
                    state.antiEntropy.add(query);
                }
            } else if (step instanceof ReconStep.Want want && state.antiEntropy.contains(query)) {
                Set<Long> overdue = inspection.get(
                        () -> overdueHashes(Objects.requireNonNull(state.own), Objects.requireNonNull(state.remote)));
                List<ReconStep.Wanted> rest = want.documents().stream()
                        .filter(wanted -> !overdue.contains(wanted.hash()))
                        .toList();
                return new Message.Recon(query, new ReconStep.Want(rest, want.isLast()));
            }
        }
        return message;
    }

    /**
     * Returns the hashes of the overdue documents. The key of the hash depends on which peer has dialled, so both keys
     * are used.
     */
    private Set<Long> overdueHashes(Message.Hello own, Message.Hello remote) {
        List<ItemHash> hashes =
                List.of(new ItemHash(own.nonce(), remote.nonce()), new ItemHash(remote.nonce(), own.nonce()));
        Set<Long> overdue = new TreeSet<>();
        try (Published state = Objects.requireNonNull(peer.process()).database().published()) {
            for (DocumentKey key : oracle.overdue(peer.number(), state, remote.storeId())) {
                hashes.forEach(hash -> overdue.add(hash.hash(key)));
            }
        }
        return overdue;
    }
}
