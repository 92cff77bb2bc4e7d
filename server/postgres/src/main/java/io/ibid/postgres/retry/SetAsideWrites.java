package io.ibid.postgres.retry;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.store.RejectedWrite;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.waiting.WaitingWrites;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.UnappliedWrites;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the operator sees of a connector's waiting and rejected writes, and does with them. Thread-safe. */
public record SetAsideWrites(ConnectorSession session) implements UnappliedWrites {
    private static final int ENDINGS_PER_BATCH = 10_000;

    @Override
    public Waiting waiting() {
        return WaitingWrites.read(session.feed(), waiting -> {
            WaitingWrites.Totals totals = waiting.totals();
            WaitingWrite oldest = totals.writes() == 0 ? null : waiting.find(waiting.next(0));
            if (oldest == null) {
                return Waiting.NONE;
            }
            WaitingWrite refused = oldest.isRefused() ? oldest : waiting.oldestRefused();
            return new Waiting(
                    totals.writes(),
                    totals.bytes(),
                    Instant.ofEpochMilli(oldest.sinceMs()),
                    refused == null ? null : problemOf(refused));
        });
    }

    private static Connector.Problem problemOf(WaitingWrite write) {
        Refusal refusal = write.refusal();
        return new Connector.Problem(
                write.event().key().collection() + ": " + refusal.message() + " (" + refusal.sqlState() + ")",
                WaitingWrite.remedyOf(refusal),
                Instant.ofEpochMilli(write.sinceMs()));
    }

    @Override
    public Retried retry(@Nullable Value rejection) throws InterruptedException {
        if (!session.isStreaming()) {
            throw Fields.invalid(
                    "cannot retry: the connector " + session.settings().name() + " is not streaming");
        }
        if (rejection == null) {
            AtomicLong listed = new AtomicLong();
            List<DocumentId> ids = session.feed().read(image -> listedRejections(image, listed));
            long retried = retryAll(ids).stream().filter(RetryOutcome::isDone).count();
            return new Retried(retried, listed.get() - retried);
        }
        DocumentId id = DocumentId.of(rejection);
        if (!session.feed().read(image -> RejectedWrite.isListed(image, id))) {
            throw unknown("rejection", rejection);
        }
        RetryOutcome result = retryAll(List.of(id)).getFirst();
        if (!result.isDone()) {
            throw Fields.invalid("cannot retry the rejection " + Json.write(rejection) + ": " + result.reason);
        }
        return new Retried(1, 0);
    }

    private List<RetryOutcome> retryAll(List<DocumentId> rejections) throws InterruptedException {
        try (Connection sql = session.connect()) {
            Sql.execute(sql, "SET lock_timeout = '2s'");
            return new Retries(session).retry(sql, rejections);
        } catch (SQLException e) {
            throw Fields.invalid(
                    "cannot retry: " + SqlErrors.describe(e) + "; repeat the request when PostgreSQL responds");
        }
    }

    private List<DocumentId> listedRejections(Image image, AtomicLong count) {
        List<DocumentId> ids = new ArrayList<>();
        for (List<DocumentId> page = RejectedWrite.ids(session.feed().entries(), image, null, Retries.REQUEST_MAX);
                !page.isEmpty();
                page = RejectedWrite.ids(session.feed().entries(), image, page.getLast(), Retries.REQUEST_MAX)) {
            for (DocumentId id : page) {
                if (RejectedWrite.isListed(image, id) && count.incrementAndGet() <= Retries.REQUEST_MAX) {
                    ids.add(id);
                }
            }
        }
        return ids;
    }

    @Override
    public long giveUp(@Nullable Value rejection) throws InterruptedException {
        if (rejection != null) {
            DocumentId id = DocumentId.of(rejection);
            WaitingWrite write = WaitingWrites.findPublished(session.feed(), RejectionListing.sequenceOf(id));
            if (write == null || !RejectionListing.idOf(write).equals(id)) {
                throw unknown("waiting write", rejection);
            }
            end(List.of(write.sequence()));
            return 1;
        }
        List<Long> all = WaitingWrites.read(session.feed(), WaitingWrites::sequences);
        for (int start = 0; start < all.size(); start += ENDINGS_PER_BATCH) {
            end(all.subList(start, Math.min(all.size(), start + ENDINGS_PER_BATCH)));
        }
        return all.size();
    }

    private void end(List<Long> sequences) throws InterruptedException {
        session.feed().database().feeds().write(head -> {
            WaitingWrites waiting =
                    WaitingWrites.of(session.feed(), head.newest().image());
            List<SidePut> endings = sequences.stream()
                    .filter(waiting::contains)
                    .map(waiting::ending)
                    .toList();
            return endings.isEmpty() ? Change.NOTHING : head.localState(endings);
        });
        session.activity().onEnded();
    }

    private RuntimeException unknown(String kind, Value id) {
        return Failure.notFound("the connector " + session.settings().name() + " has no " + kind + " " + Json.write(id))
                .rejection();
    }
}
