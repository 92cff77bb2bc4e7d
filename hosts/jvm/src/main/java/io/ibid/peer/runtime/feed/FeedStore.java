package io.ibid.peer.runtime.feed;

import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.FeedWork;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedSet;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.Loop;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The definitions and outboxes of a database's change feeds. Reads see only durable data, and a write returns once it
 * is durable. A write that is interrupted may still take effect. May be called from any thread but the loop's.
 */
public final class FeedStore {
    private final Database database;
    private final Loop loop;
    private final InFlight calls;
    private final Supplier<IbidException> closed;

    /**
     * The last feed number. Numbers are not reused while the database is open, so a late step of a deleted feed cannot
     * reach a new one.
     */
    private final AtomicInteger lastNumber;

    /** Confined to the loop. */
    private boolean isSweeping;

    public FeedStore(Database database, Loop loop, InFlight calls, Supplier<IbidException> closed) {
        this.database = database;
        this.loop = loop;
        this.calls = calls;
        this.closed = closed;
        FeedSet feeds = feeds();
        this.lastNumber = new AtomicInteger(
                feeds.outboxes().isEmpty() ? 0 : feeds.outboxes().lastKey());
    }

    public FeedSet feeds() {
        return read(Image::feeds);
    }

    /** See {@link FeedSet#hasGap}; {@link #closeGap} closes the gap. */
    public boolean hasGap() {
        return read(image -> image.feeds().hasGap(image));
    }

    /** See {@link FeedSet#read}. */
    public FeedSet.Events events(int feed, Outbox.Position from) {
        return read(image -> image.feeds().read(image.snapshot(), feed, from));
    }

    /** See {@link FeedSet#oldestMs}. */
    public long oldestMs(int feed) {
        return read(image -> image.feeds().oldestMs(image.snapshot(), feed));
    }

    private <T> T read(Function<Image, T> reading) {
        return readPublished(published -> reading.apply(published.image()));
    }

    /** Reads the durable state, for a connector. The state is valid only during the call. */
    public <T> T readPublished(Function<Published, T> reading) {
        calls.enter(closed);
        try (Published published = database.published()) {
            return reading.apply(published);
        } finally {
            calls.exit();
        }
    }

    /** Returns the new feed's number; see {@link FeedWork#create}. */
    public int create(FeedDefinition definition, boolean backfills) throws InterruptedException {
        int feed = lastNumber.incrementAndGet();
        write(head -> FeedWork.create(head, feed, definition, backfills));
        return feed;
    }

    public void update(int feed, FeedDefinition definition) throws InterruptedException {
        write(head -> FeedWork.update(head, feed, definition));
    }

    /**
     * Makes all feeds follow the database's schema, except those that {@link #followSchema(int)} cannot change. Their
     * deliveries report the reason.
     */
    public void followSchema() throws InterruptedException {
        for (int feed : feeds().definitions().keySet()) {
            followSchema(feed);
        }
    }

    /** Makes all feeds hide or show husks, as the database's queries do. */
    public void followHuskSetting() throws InterruptedException {
        for (Map.Entry<Integer, FeedDefinition> feed : feeds().definitions().entrySet()) {
            if (feed.getValue().source().differsInHusks(hidesHusks())) {
                write(head -> FeedWork.followHuskSetting(head, feed.getKey(), hidesHusks()));
            }
        }
    }

    private boolean hidesHusks() {
        return database.settings().reading().hideHusks();
    }

    /** Makes a feed follow the database's schema. Returns null, or why the feed must keep its earlier one. */
    public @Nullable String followSchema(int feed) throws InterruptedException {
        FeedDefinition definition = feeds().definitions().get(feed);
        DeclaredSchema schema = schema();
        if (definition == null || definition.source().changedBy(schema).isEmpty()) {
            return null;
        }
        try {
            definition.source().under(schema);
        } catch (IbidException invalid) {
            return invalid.getMessage();
        }
        write(head -> schema.equals(schema()) ? FeedWork.followSchema(head, feed, schema) : Change.NOTHING);
        return null;
    }

    private DeclaredSchema schema() {
        return database.settings().options().schema();
    }

    public void delete(int feed) throws InterruptedException {
        write(head -> FeedWork.delete(head, feed));
    }

    /** Records that the sink has all events before the position. */
    public void acknowledge(int feed, Outbox.Position position) throws InterruptedException {
        write(head -> FeedWork.acknowledge(head, feed, position));
    }

    /** See {@link Outbox#skipped}. */
    public void skip(int feed, Outbox.Position position) throws InterruptedException {
        write(head -> FeedWork.skip(head, feed, position));
    }

    /** See {@link FeedWork#backfill}. */
    public void backfill(int feed) throws InterruptedException {
        write(head -> FeedWork.backfill(head, feed));
    }

    /** See {@link FeedWork#closeGap}. */
    public void closeGap() throws InterruptedException {
        write(FeedWork::closeGap);
    }

    /** Returns a time that the store's clock has not passed. That clock follows peers that are a little ahead. */
    public long latestClockMs() {
        return database.clock().wallMs() + StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.value();
    }

    /** Returns the settings under which a connector writes documents. */
    public WriteSettings writeSettings() {
        return database.settings().writing();
    }

    /** Runs a decision under the write lock, on another thread. */
    public void write(Decision decision) throws InterruptedException {
        calls.enter(closed);
        try {
            CompletableFuture<Boolean> durable = new CompletableFuture<>();
            loop.execute(() -> database.writer().submit(decision, decided -> {
                if (decided instanceof Decided.Failed(Throwable cause)) {
                    durable.completeExceptionally(cause);
                } else {
                    durable.complete(true);
                    continueSweeping();
                }
            }));
            durable.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        } finally {
            calls.exit();
        }
    }

    /**
     * Removes, in the background, the events that deleted feeds and overflows have left. Writes nothing if there are
     * none. Thread-safe.
     */
    public void sweepInBackground() {
        loop.execute(this::continueSweeping);
    }

    /**
     * Runs the next step, on the loop. A step fails only if the storage has failed or is closing, which the write path
     * reports. The sweep then resumes at the next opening.
     */
    private void continueSweeping() {
        if (isSweeping || calls.isClosed()) {
            return;
        }
        try (Published published = database.published()) {
            isSweeping = published.image().feeds().hasGarbage();
        }
        if (isSweeping) {
            database.writer().submit(FeedWork::sweep, decided -> {
                isSweeping = false;
                if (!(decided instanceof Decided.Failed)) {
                    continueSweeping();
                }
            });
        }
    }
}
