package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.DecodedGrants;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks M2: the server commits a device's change only if the user of its sender or signer may write the document in the state just
 * before that commit. So of two admins who remove each other, only one succeeds. One thread.
 */
final class AcceptanceOracle {
    private final Checks checks;

    /** The versions that devices have sent. They outlive a server's process, since staged changes do. */
    private final Map<DocumentKey, Set<Offer>> offers = new HashMap<>();

    private final ReceivedLanes received = new ReceivedLanes();

    /** The device of one session, with the entries of each of its lanes. */
    private record Sender(StoreId store, Grant login, Map<Integer, List<Message.Entry>> lanes) {}

    /** The users by the id that their signatures name. */
    private final Map<Long, String> signers = new HashMap<>();

    /** The times of each user's logins. A server judges a signer by the one that it has recorded last. */
    private final Map<String, Set<Long>> logins = new HashMap<>();

    /** @param signature a server's lets anyone relay the version, and a device's stands for its user's right */
    private record Offer(
            StoreId sender,
            String user,
            long loginMs,
            VersionVector version,
            @Nullable VersionSignature signature) {}

    AcceptanceOracle(Checks checks) {
        this.checks = checks;
    }

    /** Returns an interceptor that records what the sessions of one database receive, and passes it on. */
    Interceptor interceptor(UnaryOperator<Message> next) {
        IdentityHashMap<SessionContext, Sender> senders = new IdentityHashMap<>();
        IdentityHashMap<SessionContext, Message.Staged> stagedBySession = new IdentityHashMap<>();
        return new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.Hello hello && hello.credential().length > 0) {
                    senders.put(
                            session,
                            new Sender(hello.storeId(), DecodedGrants.of(hello.credential()), new HashMap<>()));
                } else if (message instanceof Message.Chunk chunk) {
                    onEntries(session, chunk.lane(), chunk.entries());
                } else if (message instanceof Message.Reuse reuse && !reuse.isPiece()) {
                    Message.Staged staged = Objects.requireNonNull(stagedBySession.get(session));
                    onEntries(
                            session,
                            reuse.lane(),
                            received.entriesOf(staged.runs().get(reuse.index())));
                }
                return next.apply(message);
            }

            @Override
            public Message outbound(SessionContext session, Message message) {
                if (message instanceof Message.Staged staged) {
                    stagedBySession.put(session, staged);
                }
                return message;
            }

            private void onEntries(SessionContext session, int lane, List<Message.Entry> entries) {
                Sender sender = Objects.requireNonNull(senders.get(session));
                sender.lanes().computeIfAbsent(lane, first -> received.open()).addAll(entries);
                entries.forEach(entry -> onReceived(sender.store(), sender.login(), entry));
            }
        };
    }

    private void onReceived(StoreId sender, Grant login, Message.Entry entry) {
        offers.computeIfAbsent(entry.key(), first -> new LinkedHashSet<>())
                .add(new Offer(
                        sender,
                        login.userId(),
                        login.issuedAtMs(),
                        entry.delta().vv(),
                        entry.signature()));
    }

    void onIssued(PeerKey device, Grant login) {
        signers.put(VersionSignature.signerIdOf(device, login.userId()), login.userId());
        logins.computeIfAbsent(login.userId(), first -> new HashSet<>()).add(login.issuedAtMs());
    }

    private boolean isSignedByWriter(Offer offer, DocumentKey key, Published before) {
        VersionSignature signature = offer.signature();
        if (signature == null || !signature.isOfDevice()) {
            return signature != null;
        }
        String user = Objects.requireNonNull(signers.get(signature.signerId()));
        MembershipModel model = new MembershipModel(before, user);
        return logins.getOrDefault(user, Set.of()).stream().anyMatch(loginMs -> model.mayWrite(key, loginMs));
    }

    void onCommit(Commit commit) {
        for (Touch touch : commit.touched()) {
            if (touch.origin() != null
                    && TeamSchema.COLLECTIONS.contains(touch.key().collection())) {
                check(commit, touch);
            }
        }
    }

    private void check(Commit commit, Touch touch) {
        DocumentKey key = touch.key();
        Record before = commit.before().record(key);
        for (Offer offer : offers.getOrDefault(key, Set.of())) {
            if (offer.sender().equals(touch.origin())
                    && (before == null || !offer.version().isAtMost(before.vv()))) {
                MembershipModel model = new MembershipModel(commit.before(), offer.user());
                boolean isSigned = isSignedByWriter(offer, key, commit.before());
                if (isSigned || model.mayWrite(key, offer.loginMs())) {
                    checks.count(
                            isSigned || model.mayRead(key, ClockRange.ALWAYS)
                                    ? "M2 changes"
                                    : "M2 changes of late members");
                    return;
                }
            }
        }
        checks.report(
                "M2",
                "commit " + commit.id() + " accepts " + TeamSchema.name(key) + " from a user who may not write it");
    }
}
