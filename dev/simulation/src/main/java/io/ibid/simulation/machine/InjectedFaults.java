package io.ibid.simulation.machine;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Timers;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Breaks a rule of sync from the outside, for the ablations that have no switch in the production code. It wraps the
 * messages, the writer and the permissions of one process. One thread.
 */
final class InjectedFaults implements Interceptor {
    private final Timers timers;
    private final Writer writer;

    /** The store at the other end of each session. */
    private final IdentityHashMap<SessionContext, StoreId> senders = new IdentityHashMap<>();

    /** The versions that have arrived on backfill lanes. */
    private final Set<Version> backfilled = new HashSet<>();

    private record Version(StoreId sender, DocumentKey key, VersionVector vector) {}

    InjectedFaults(Timers timers, Writer writer) {
        this.timers = timers;
        this.writer = writer;
    }

    /** Applies IGNORE_READ_RIGHTS and IGNORE_WRITE_RIGHTS, with which remote peers may read, or write, every document. */
    static Permissions weaken(Permissions permissions) {
        if (!Ablation.IGNORE_READ_RIGHTS.isOn() && !Ablation.IGNORE_WRITE_RIGHTS.isOn()) {
            return permissions;
        }
        Value.Struct all = Permissions.ALL.toValue();
        return Permissions.parse(Value.Struct.builder()
                .put("read", (Ablation.IGNORE_READ_RIGHTS.isOn() ? all : permissions.toValue()).get("read"))
                .put("write", (Ablation.IGNORE_WRITE_RIGHTS.isOn() ? all : permissions.toValue()).get("write"))
                .build());
    }

    // ---- messages

    @Override
    public Message inbound(SessionContext session, Message message) {
        if (message instanceof Message.Hello hello) {
            senders.put(session, hello.storeId());
        }
        if (!(message instanceof Message.Chunk chunk) || !senders.containsKey(session)) {
            return message;
        }
        StoreId sender = senders.get(session);
        if (Ablation.SHOW_CHUNKS_BEFORE_CUT.isOn()) {
            commitAtOnce(sender, chunk);
        }
        if (Ablation.BACKFILL_BEFORE_LIVE_LANE.isOn() && chunk.lane() > 0) {
            chunk.entries()
                    .forEach(entry -> backfilled.add(
                            new Version(sender, entry.key(), entry.delta().vv())));
        }
        return Ablation.DIGEST_COUNTS_AS_CHANGE.isOn() ? withoutDigests(chunk) : chunk;
    }

    private void commitAtOnce(StoreId sender, Message.Chunk chunk) {
        List<IncomingUnit.Staged> entries = chunk.entries().stream()
                .map(entry -> new IncomingUnit.Staged(entry.key(), entry.delta()))
                .toList();
        writer.submit(head -> head.unit(new Part(sender, Reception.ALL, entries)), ignored -> {});
    }

    /** Drops the digests of a chunk, so the receiver acknowledges the unit as if it had the changes that they name. */
    private static Message.Chunk withoutDigests(Message.Chunk chunk) {
        List<Message.Entry> entries = chunk.entries().stream()
                .filter(entry -> !entry.delta().isDigest())
                .toList();
        return new Message.Chunk(
                chunk.lane(),
                chunk.sequence(),
                chunk.readAt(),
                chunk.tags(),
                chunk.length(),
                entries,
                chunk.checkpoint());
    }

    @Override
    public @Nullable Message outbound(SessionContext session, Message message) {
        return switch (message) {
            case Message.Forget forget when Ablation.UNREPORTED_EVICTIONS.isOn() -> null;
            case Message.Resume resume
            when Ablation.UNREPORTED_EVICTIONS.isOn() -> with(resume, List.of(), resume.backfills());
            case Message.Resume resume when Ablation.RESUME_DROPS_NEEDED.isOn() -> withoutNeeded(resume);
            default -> message;
        };
    }

    private static Message.Resume withoutNeeded(Message.Resume resume) {
        List<Message.BackfillOffer> backfills = resume.backfills().stream()
                .map(backfill -> new Message.BackfillOffer(
                        backfill.queries(), backfill.checkpoint(), backfill.tags(), List.of()))
                .toList();
        return with(resume, resume.evicted(), backfills);
    }

    private static Message.Resume with(
            Message.Resume resume, List<DocumentKey> evicted, List<Message.BackfillOffer> backfills) {
        return new Message.Resume(
                resume.storeId(),
                resume.commit(),
                resume.chain(),
                resume.queries(),
                resume.tags(),
                evicted,
                backfills,
                resume.droppedCommit());
    }

    // ---- writes

    @Override
    public Writer wrap(Writer real) {
        if (Ablation.ACK_BEFORE_FSYNC.isOn()) {
            return this::reportBeforeFsync;
        } else if (Ablation.RESUME_TOKEN_BEFORE_DATA.isOn()) {
            return inTwoCommits((head, unit) -> head.sidePutsOnly(unit.sidePuts()));
        } else if (Ablation.UNIT_IN_TWO_COMMITS.isOn()) {
            return inTwoCommits((head, unit) -> head.unit(part(unit, (position, entry) -> position % 2 == 1)));
        } else if (Ablation.BACKFILL_BEFORE_LIVE_LANE.isOn()) {
            return inTwoCommits((head, unit) ->
                    head.unit(part(unit, (position, entry) -> wasBackfilled(unit.sender(), entry))));
        }
        return real;
    }

    /** Reports a unit as durable as soon as it is written, so that the receiver acknowledges it before the fsync. */
    private void reportBeforeFsync(Decision decision, Consumer<Decided> done) {
        AtomicBoolean isReported = new AtomicBoolean();
        Consumer<Decided> once = decided -> {
            if (!isReported.getAndSet(true)) {
                done.accept(decided);
            }
        };
        writer.submit(
                head -> {
                    Proposal proposal = decision.decide(head);
                    if (proposal instanceof Change.Unit unit && unit.makesCommit()) {
                        Decided early = new Decided.NothingToDo(head.commitId());
                        timers.after(0, () -> once.accept(early));
                    }
                    return proposal;
                },
                once);
    }

    /** A writer that makes a first part of each unit durable on its own, and the whole unit after that. */
    private Writer inTwoCommits(BiFunction<Head, IncomingUnit, Proposal> firstPart) {
        return (decision, done) -> {
            AtomicBoolean isSplit = new AtomicBoolean();
            writer.submit(
                    head -> {
                        Proposal proposal = decision.decide(head);
                        if (proposal instanceof Change.Unit whole && whole.makesCommit()) {
                            isSplit.set(true);
                            return firstPart.apply(head, whole.unit());
                        }
                        return proposal;
                    },
                    decided -> {
                        if (isSplit.get()) {
                            writer.submit(decision, done);
                        } else {
                            done.accept(decided);
                        }
                    });
        };
    }

    private static Part part(IncomingUnit whole, BiPredicate<Integer, IncomingUnit.Staged> isIncluded) {
        List<IncomingUnit.Staged> entries = new ArrayList<>();
        try (IncomingUnit.Deltas deltas = whole.open()) {
            int position = 0;
            for (IncomingUnit.Staged entry = deltas.next(); entry != null; entry = deltas.next()) {
                if (isIncluded.test(position++, entry)) {
                    entries.add(entry);
                }
            }
        }
        return new Part(whole.sender(), whole.reception(), entries);
    }

    private boolean wasBackfilled(StoreId sender, IncomingUnit.Staged entry) {
        return backfilled.contains(
                new Version(sender, entry.key(), entry.delta().vv()));
    }

    /** Some entries of a unit, without its resume token. */
    private record Part(StoreId sender, Reception reception, List<Staged> entries) implements IncomingUnit {
        @Override
        public List<SidePut> sidePuts() {
            return List.of();
        }

        @Override
        public Deltas open() {
            Iterator<Staged> rest = entries.iterator();
            return new Deltas() {
                @Override
                public @Nullable Staged next() {
                    return rest.hasNext() ? rest.next() : null;
                }

                @Override
                public Staged again(int position) {
                    return entries.get(position);
                }

                @Override
                public void close() {}
            };
        }
    }
}
