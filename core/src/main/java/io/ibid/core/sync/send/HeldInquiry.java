package io.ibid.core.sync.send;

import io.ibid.core.env.Timers;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Holding;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a supplier does not know after an absence: which of the documents that changed, and that no query of the partner selects now, did
 * match when the partner saw them last. Those have left a query unseen, and the partner would show the old version for ever. Only the partner
 * knows, so it is asked, some thousands of documents at a time, before the CUT that would claim that it has everything.
 *
 * <p>The partner answers with a filter of all it holds of the collection, which serves until that CUT, or lets itself be told the documents.
 * Names never cross the wire, only hashes that are keyed anew in each session. One question at a time. Loop only.
 */
final class HeldInquiry {
    private final SessionContext session;
    private final Timers timers;
    private @Nullable Question open;

    /** One question under way. */
    private static final class Question {
        final SendLane lane;
        final String collection;
        final List<DocumentKey> documents;
        boolean isListed;

        Question(SendLane lane, List<DocumentKey> documents) {
            this.lane = lane;
            this.collection = documents.getFirst().collection();
            this.documents = documents;
        }
    }

    HeldInquiry(SessionContext session, Timers timers) {
        this.session = session;
        this.timers = timers;
    }

    /** Whether a question is unanswered: no CUT until then. */
    boolean isOpen() {
        return open != null;
    }

    /** Asks about suspects of a lane. Only between two units, and better late: the more at once the better. */
    void ask(SendLane lane) {
        Question question = new Question(lane, lane.suspects().take());
        open = question;
        session.send(new Message.Held(question.collection, new Holding.Ask(question.documents.size())));
        timers.after(
                SyncThreshold.REQUEST_TIMEOUT_MS.startTimer(),
                () -> session.event(() -> {
                    if (open == question) {
                        SyncThreshold.REQUEST_TIMEOUT_MS.expired();
                        session.fail(
                                FaultCode.BUSY,
                                "HELD was not answered within " + SyncThreshold.REQUEST_TIMEOUT_MS.value() + " ms");
                    }
                }));
    }

    /** The partner's answer: the documents that it may hold are owed to it. */
    void on(Message.Held answer) {
        Question question = open;
        if (question == null || !question.collection.equals(answer.collection())) {
            throw new ProtocolException("HELD of " + answer.collection() + ", which was not asked for");
        }
        boolean isHits = answer.holding() instanceof Holding.Hits;
        if (isHits != question.isListed) {
            throw new ProtocolException("HELD that does not answer what was asked");
        }
        Suspects suspects = question.lane.suspects();
        switch (answer.holding()) {
            case Holding.Filter(HashFilter filter) -> {
                open = null;
                owe(question, suspects.heldOf(question.documents, filter));
                owe(question, suspects.answered(question.collection, filter));
            }
            case Holding.Hits(List<Integer> places) -> {
                open = null;
                for (int place : places) {
                    if (place >= question.documents.size()) {
                        throw new ProtocolException("HELD with a hit at " + place);
                    }
                    question.lane.cursor().owed(question.documents.get(place));
                }
            }
            case Holding.ListPlease please -> {
                question.isListed = true;
                List<Long> hashes = new ArrayList<>();
                question.documents.forEach(key -> hashes.add(suspects.hash(key)));
                session.send(new Message.Held(question.collection, new Holding.Listing(hashes)));
            }
            case Holding.Ask ask -> throw new AssertionError(ask);
            case Holding.Listing listing -> throw new AssertionError(listing);
        }
    }

    private static void owe(Question question, List<DocumentKey> held) {
        held.forEach(question.lane.cursor()::owed);
    }
}
