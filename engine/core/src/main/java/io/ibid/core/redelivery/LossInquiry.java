package io.ibid.core.redelivery;

import io.ibid.core.auth.Permissions;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.crdt.Actor;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Logs;
import io.ibid.core.redelivery.LossMessage.Delivered;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LostCommits;
import io.ibid.core.store.image.LostCommits.LostRange;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The device's end of the loss channel. It asks the server, a page at a time, about the delivered evictions that are in
 * doubt and have no copy, and lists the missing documents in {@code system:losses}. Each response ends the doubt about
 * its page, so even short sessions make progress. Loop only.
 */
final class LossInquiry {
    private static final Logger log = Logs.of(LossInquiry.class);

    /**
     * The first page is small enough for a link that soon breaks. Each later page may be twice as large as the one
     * before.
     */
    private static final int FIRST_PAGE_BYTES = 1 << 10;

    private static final int PAGE_BYTES_MAX = 32 << 10;

    private final ChannelLink link;
    private final Supplier<Published> published;
    private final Writer writer;
    private final Runnable onListed;

    private Phase phase = new Idle();

    /** The last document of this pass that was asked about or skipped; null before the first. */
    private @Nullable DocumentKey position;

    /**
     * The unreadable documents of the page that have no event of this store id, as after a restore. The server reveals only
     * such events of an unreadable document.
     */
    private final Set<DocumentKey> unverifiable = new TreeSet<>();

    /** Whether this pass has skipped a document that sync sends, and that an eviction may still keep from the server. */
    private boolean hasSkippedStored;

    /** Derived on first use for each page. */
    private @Nullable Predicate<Actor> ownActors;

    private boolean needsAnotherPass;
    private int pageBytes = FIRST_PAGE_BYTES;
    private boolean hasWarned;

    private sealed interface Phase extends CheckedPhase<Phase> {
        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Idle idle -> this instanceof Idle || this instanceof Recording;
                case Asking asking -> this instanceof Idle || this instanceof Recording;
                case Recording recording -> this instanceof Asking;
                case Closed closed -> true;
            };
        }
    }

    private record Idle() implements Phase {}

    private record Asking(List<Delivered> page) implements Phase {
        Asking {
            if (page.isEmpty() || page.size() > LossMessage.DOCUMENTS_MAX) {
                throw new AssertionError("an ASK cannot name " + page.size() + " documents");
            }
        }
    }

    private record Recording() implements Phase {}

    private record Closed() implements Phase {}

    LossInquiry(ChannelLink link, Supplier<Published> published, Writer writer, Runnable onListed) {
        this.link = link;
        this.published = published;
        this.writer = writer;
        this.onListed = onListed;
    }

    /** Starts a pass, or has one follow the running pass, because there may be new documents to ask about. */
    void wake() {
        if (phase instanceof Idle) {
            position = null;
            hasSkippedStored = false;
            askNext();
        } else {
            needsAnotherPass = true;
        }
    }

    boolean hasSkippedStored() {
        return hasSkippedStored;
    }

    void close() {
        phase = phase.transitionTo(new Closed(), "loss inquiry");
    }

    private void askNext() {
        List<Delivered> page = nextPage();
        if (page.isEmpty()) {
            phase = phase.transitionTo(new Idle(), "loss inquiry");
            if (needsAnotherPass) {
                needsAnotherPass = false;
                wake();
            }
        } else {
            phase = phase.transitionTo(new Asking(page), "loss inquiry");
            link.send(new LossMessage.Ask(page).encode());
        }
    }

    private List<Delivered> nextPage() {
        List<Delivered> page = new ArrayList<>();
        ByteWriter encoded = new ByteWriter();
        try (Published now = published.get()) {
            Permissions login = LoginTable.presentPermissions(now.image());
            unverifiable.clear();
            ownActors = null;
            new HiddenCopies(now.image()).forEachInDoubt(position, entry -> {
                position = entry.key();
                if (isSentBySync(entry, login, now)) {
                    hasSkippedStored = true;
                } else if (mayAskAbout(entry, login)) {
                    page.add(new Delivered(entry.key(), entry.uncopied()));
                    page.getLast().write(encoded);
                    if (!login.mayRead(entry.key().collection(), entry.key().id()) && !hasOwnEvent(entry, now)) {
                        unverifiable.add(entry.key());
                    }
                }
                return page.size() < LossMessage.DOCUMENTS_MAX && encoded.size() < pageBytes;
            });
        }
        pageBytes = page.isEmpty() ? pageBytes : Math.min(2 * pageBytes, PAGE_BYTES_MAX);
        return page;
    }

    private boolean hasOwnEvent(DeliveredEviction entry, Published now) {
        if (ownActors == null) {
            ownActors = now.image().identity().actors();
        }
        Predicate<Actor> isOwn = ownActors;
        return !entry.uncopied().filter(event -> isOwn.test(event.actor())).isEmpty();
    }

    /** Whether the delivered version is stored or retained again, and the login may send it. */
    private static boolean isSentBySync(DeliveredEviction entry, Permissions login, Published now) {
        DocumentKey key = entry.key();
        Record record = now.recordOrRetained(key);
        return record != null && entry.version().isAtMost(record.vv()) && login.mayWrite(key.collection(), key.id());
    }

    /**
     * A copy that the login may not send waits for another login. The server is asked about it only after the copy has
     * expired.
     */
    private boolean mayAskAbout(DeliveredEviction entry, Permissions login) {
        DocumentKey key = entry.key();
        return !entry.uncopied().isEmpty()
                && link.isInScope(key.collection())
                && (!entry.hasCopy() || login.mayWrite(key.collection(), key.id()));
    }

    void on(LossMessage.Missing missing) {
        if (!(phase instanceof Asking(List<Delivered> page))
                || missing.positions().length() > page.size()) {
            throw new MalformedException("a MISSING that answers no ASK");
        }
        Loss loss = new Loss(
                Loss.SERVER_ROLLBACK,
                "The server " + link.peerKey()
                        + " has lost changes that it had acknowledged, and this peer keeps no copy of them that it may send.");
        List<Loss> losses = new ArrayList<>();
        for (int i = 0; i < page.size(); i++) {
            if (unverifiable.contains(page.get(i).key())) {
                losses.add(possibleLoss().withDocument(page.get(i).key()));
            } else if (missing.positions().get(i)) {
                losses.add(loss.withDocument(page.get(i).key()));
            }
        }
        record(page, losses);
    }

    private Loss possibleLoss() {
        return new Loss(
                Loss.SERVER_ROLLBACK,
                "The server " + link.peerKey()
                        + " may have lost changes that it had acknowledged, and this peer keeps no copy of them."
                        + " This peer may not read the document, and was restored too or has only passed the changes on,"
                        + " so check it at the server.");
    }

    private void record(List<Delivered> page, List<Loss> losses) {
        phase = phase.transitionTo(new Recording(), "loss inquiry");
        if (!losses.isEmpty() && !hasWarned) {
            hasWarned = true;
            log.warn("{} See system:losses", losses.getFirst().detail());
        }
        writer.submit(head -> endDoubts(head, page, losses), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn(
                        "Recording what the server has lost failed, and is retried in the next session: {}",
                        cause.getMessage());
                close();
            } else if (phase instanceof Recording) {
                if (!losses.isEmpty()) {
                    onListed.run();
                }
                askNext();
            }
        });
    }

    private static Change endDoubts(Head head, List<Delivered> page, List<Loss> losses) {
        HiddenCopies evictions = new HiddenCopies(head.newest().image());
        LocalAuthors authors = new LocalAuthors(head.newest().image());
        List<Loss> named = new ArrayList<>();
        List<LostRange> ranges = new ArrayList<>();
        for (Loss loss : losses) {
            DeliveredEviction lost = evictions.delivered(Objects.requireNonNull(loss.document()));
            named.add(lost == null ? loss : loss.withUser(authors.ofLost(lost)));
            if (lost != null) {
                ranges.add(new LostRange(LostCommits.Reason.ROLLED_BACK, 0, lost.commit(), lost.key()));
            }
        }
        List<SidePut> puts = new ArrayList<>(head.lossPuts(named));
        if (!ranges.isEmpty()) {
            puts.add(LostCommits.addition(head.newest().image().snapshot(), ranges));
        }
        page.forEach(document -> puts.add(evictions.putDoubt(document.key(), null)));
        return head.localState(puts);
    }
}
