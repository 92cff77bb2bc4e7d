package io.ibid.core.attachment.fetch;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.ChunkLayout;
import io.ibid.core.attachment.store.DiagnosticArchives;
import io.ibid.core.attachment.store.Inventory;
import io.ibid.core.attachment.store.TreeHash;
import io.ibid.core.auth.Permissions;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Logs;
import io.ibid.core.store.image.ReferenceTrust.Reference;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends one remote peer the chunks and hashes that it requests, at the lowest priority. A piece is queued only when the
 * link's pacing has capacity for it, so that no document waits long behind attachments. Loop only.
 */
final class AttachmentSender {
    private static final Logger LOG = Logs.of(AttachmentSender.class);

    private enum Phase implements CheckedPhase<Phase> {
        IDLE,
        /** A worker reads chunks or hashes. Only one does at a time, so that the responses keep their order. */
        READING,
        CLOSED;

        @Override
        public boolean canBecome(Phase next) {
            return switch (next) {
                case IDLE -> this == READING;
                case READING -> this == IDLE;
                case CLOSED -> true;
            };
        }

        @Override
        public boolean isOnHotPath() {
            return true;
        }
    }

    private final ChannelLink link;
    private final Fetches fetches;
    private final Inventory inventory;
    private final LinkedHashMap<AttachmentId, Want> wants = new LinkedHashMap<>();
    private final Queue<Job> jobs = new ArrayDeque<>();
    private final Queue<Piece> ready = new ArrayDeque<>();
    private @Nullable Piece piece;
    private @Nullable Served served;
    private Phase phase = Phase.IDLE;

    /** @param isHere whether the complete blob was here when the WANT was last renewed */
    private record Want(int ttl, @Nullable DocumentKey reference, boolean isHere, long renewedAtMs) {}

    /** A request for a chunk or for a page of hashes. The remote peer already has the bytes before the offset. */
    private record Job(AttachmentId id, boolean isPage, int number, int offset) {}

    /**
     * The cached access decision and data of the blob that is being served, so that not every chunk needs a read of the
     * store.
     */
    private record Served(
            AttachmentId id,
            long atMs,
            Permissions permissions,
            @Nullable Blob blob,
            @Nullable PartialDownload download,
            boolean withholdsArchive) {
        /** Reads the blob, so it must run on a worker. */
        boolean isWithheldArchive() {
            return withholdsArchive
                    && blob != null
                    && DiagnosticArchives.beginsOne(blob.read(0, DiagnosticArchives.START_BYTES));
        }
    }

    /**
     * A chunk that is being sent. On a fast link it leaves in the frame into which it was read, and otherwise in
     * smaller frames.
     */
    private static final class Piece {
        private final byte[] frame;
        private final BlobMessage.Data chunk;

        private int sent;

        Piece(Job job, ChunkLayout layout) {
            int length = layout.chunkBytes(job.number());
            this.frame = BlobCodec.emptyData(job.id(), job.number(), 0, length);
            this.chunk = new BlobMessage.Data(job.id(), job.number(), 0, frame, frame.length - length, length);

            this.sent = Math.min(job.offset(), length - 1);
        }

        int rest() {
            return chunk.length() - sent;
        }

        byte[] next(int most) {
            if (rest() <= 0) {
                throw new AssertionError("all " + sent + " bytes of a chunk of " + chunk.id() + " are sent already");
            }
            int count = Math.min(most, rest());
            byte[] next = count == chunk.length() ? frame : BlobCodec.data(chunk, sent, count);
            sent += count;
            return next;
        }
    }

    AttachmentSender(ChannelLink link, Fetches fetches, Inventory inventory) {
        this.link = link;
        this.fetches = fetches;
        this.inventory = inventory;
    }

    // ---- requests

    void on(BlobMessage.Want message) {
        AttachmentId id = message.id();
        boolean isHere = inventory.blob(id) != null;
        Sharing.Verdict verdict = fetches.sharing.decide(link, id, message.reference());
        if (verdict == Sharing.Verdict.DENIED || !makeSpaceFor(id, isHere)) {
            wants.remove(id);
            send(new BlobMessage.None(id));
            return;
        }
        wants.put(id, new Want(message.ttl(), message.reference(), isHere, now()));
        announce(id);
        if (verdict == Sharing.Verdict.UNCONFIRMED && isHere && message.reference() != null) {
            fetches.sharing.confirm(new Reference(id, message.reference()), message.ttl());
        }
        if (message.ttl() > 0 && !isHere) {
            fetches.relay(id, message.ttl() - 1);
        }
    }

    /**
     * Returns whether the WANT can be remembered. If the table is full, a WANT that can be served replaces one that
     * cannot, which might otherwise wait for ever.
     */
    private boolean makeSpaceFor(AttachmentId id, boolean isHere) {
        if (wants.containsKey(id) || !ChannelThreshold.ATTACHMENT_PEER_WANTS.isReachedBy(wants.size())) {
            return true;
        }
        if (!isHere) {
            return false;
        }
        Optional<AttachmentId> unserved = wants.entrySet().stream()
                .filter(want -> !want.getValue().isHere())
                .map(Map.Entry::getKey)
                .findFirst();
        unserved.ifPresent(wants::remove);
        return unserved.isPresent();
    }

    /**
     * Drops the requests for a blob. A chunk that has begun is finished,
     * because its pieces must arrive in order.
     */
    void on(BlobMessage.Drop message) {
        wants.remove(message.id());
        jobs.removeIf(job -> job.id().equals(message.id()));
        ready.removeIf(next -> next.chunk.id().equals(message.id()));
    }

    int wantedTtl(AttachmentId id) {
        Want want = wants.get(id);
        return want == null ? -1 : want.ttl();
    }

    void expireWants() {
        wants.values()
                .removeIf(
                        want -> ChannelThreshold.ATTACHMENT_WANT_LIFETIME_MS.isExceededBy(now() - want.renewedAtMs()));
    }

    /** Sends a HAVE or a NONE for a blob, if the remote peer wants that blob. */
    void announce(AttachmentId id) {
        if (link.grant().permissions().readsEverything() ? wants.containsKey(id) : isAllowed(id)) {
            Blob blob = inventory.blob(id);
            BlobMessage.Have part = blob == null ? fetches.have(id) : null;
            if (blob != null) {
                send(new BlobMessage.Have(id, blob.length(), blob.root(), null));
            } else {
                send(part == null ? new BlobMessage.None(id) : part);
            }
        }
    }

    /** Returns whether the remote peer wants the blob and may have it now. */
    private boolean isAllowed(AttachmentId id) {
        Want want = wants.get(id);
        return want != null && fetches.sharing.decide(link, id, want.reference()) == Sharing.Verdict.ALLOWED;
    }

    void on(BlobMessage.AskHashes ask) {
        enqueue(ask.id(), true, new BlobMessage.Range(ask.page(), 1), 0);
    }

    void on(BlobMessage.AskRest ask) {
        enqueue(ask.id(), false, new BlobMessage.Range(ask.chunk(), 1), ask.offset());
    }

    void on(BlobMessage.Ask ask) {
        if (ChannelThreshold.ATTACHMENT_QUEUED_REQUESTS.isExceededBy(
                ask.chunks().count())) {
            throw new MalformedException("an ASK for " + ask.chunks().count() + " chunks; "
                    + ChannelThreshold.ATTACHMENT_QUEUED_REQUESTS.value() + " are allowed");
        }
        enqueue(ask.id(), false, ask.chunks(), 0);
    }

    /**
     * Queues requests, or sends NONE if the queue is full. That is no fault of the remote peer, which may have given up
     * earlier requests. It asks again after the next HAVE.
     */
    private void enqueue(AttachmentId id, boolean arePages, BlobMessage.Range numbers, int offset) {
        if (ChannelThreshold.ATTACHMENT_QUEUED_REQUESTS.isExceededBy(jobs.size() + numbers.count())) {
            reject(id);
            return;
        }
        for (int i = 0; i < numbers.count(); i++) {
            jobs.add(new Job(id, arePages, numbers.from() + i, offset));
        }
        pump();
    }

    // ---- responses

    /** Stops sending the blobs that the remote peer may no longer have. The NONE makes it give up a chunk that has begun. */
    void onRightsChanged() {
        served = null;
        Set<AttachmentId> inFlight = new TreeSet<>();
        ready.forEach(next -> inFlight.add(next.chunk.id()));
        if (piece != null && piece.rest() > 0) {
            inFlight.add(piece.chunk.id());
        }
        inFlight.removeIf(this::isAllowed);
        ready.removeIf(next -> inFlight.contains(next.chunk.id()));
        if (piece != null && inFlight.contains(piece.chunk.id())) {
            piece = null;
        }
        inFlight.forEach(this::reject);
        pump();
    }

    void drained() {
        pump();
    }

    /** Sends as much as the link accepts now, and starts reading the next chunks. */
    private void pump() {
        if (phase == Phase.CLOSED) {
            return;
        }
        while (hasCapacity() && advance()) {
            Piece current = Objects.requireNonNull(piece);
            link.sendBulk(current.next(link.bulkAllowance()));
        }
        read();
    }

    /** Sending can end the session, which closes this sender. */
    private boolean hasCapacity() {
        return phase != Phase.CLOSED
                && link.bulkAllowance() > 0
                && !ChannelThreshold.ATTACHMENT_LINK_QUEUE_BYTES.isReachedBy(link.queuedBytes());
    }

    /** Moves to the next piece once the current one is sent. Returns false if there is nothing to send. */
    private boolean advance() {
        if (piece != null && piece.rest() > 0) {
            return true;
        }
        piece = ready.poll();
        return piece != null;
    }

    private void read() {
        while (phase == Phase.IDLE && !ChannelThreshold.ATTACHMENT_READ_AHEAD_CHUNKS.isReachedBy(ready.size())) {
            Job job = jobs.poll();
            if (job == null) {
                return;
            }
            if (job.isPage()) {
                page(job);
            } else {
                chunks(job);
            }
        }
    }

    /** Checks the access again whenever the cached decision is old, because the document may be gone by then. */
    private Served served(AttachmentId id) {
        Served known = served;
        Permissions permissions = link.grant().permissions();
        if (known == null
                || !known.permissions().equals(permissions)
                || !known.id().equals(id)
                || ChannelThreshold.ATTACHMENT_ACCESS_CACHE_MS.isExceededBy(now() - known.atMs())) {
            boolean isServed = isAllowed(id);
            boolean withholdsArchive = isServed && fetches.sharing.withholdsArchive(link, id);
            // A partial download may lack the first bytes, by which an archive is recognized.
            PartialDownload download = isServed && !withholdsArchive ? fetches.download(id) : null;
            known = new Served(
                    id, now(), permissions, isServed ? inventory.blob(id) : null, download, withholdsArchive);
            served = known;
        }
        return known;
    }

    private void reject(AttachmentId id) {
        jobs.removeIf(job -> job.id().equals(id));
        send(new BlobMessage.None(id));
    }

    /** Reads the requested chunk, together with a few requests for the same blob that follow it. */
    private void chunks(Job first) {
        AttachmentId id = first.id();
        Served from = served(id);
        List<Job> some = new ArrayList<>(List.of(first));
        for (Job next = jobs.peek();
                next != null
                        && !next.isPage()
                        && next.id().equals(id)
                        && !ChannelThreshold.ATTACHMENT_READ_AHEAD_CHUNKS.isReachedBy(some.size());
                next = jobs.peek()) {
            some.add(jobs.remove());
        }
        Blob blob = from.blob();
        PartialDownload download = from.download();
        ChunkLayout layout = blob != null ? new ChunkLayout(blob.length()) : download != null ? download.layout : null;
        for (Job job : some) {
            boolean isWhole = blob != null && layout != null && job.number() < layout.chunks();
            if (!isWhole && (download == null || !download.present.get(job.number()))) {
                reject(id);
                return;
            }
        }
        List<Piece> read = new ArrayList<>();
        boolean[] isElsewhere = new boolean[1];
        Runnable reading = () -> {
            isElsewhere[0] = blob != null && !blob.isLocal();
            if (isElsewhere[0] || from.isWithheldArchive()) {
                return;
            }
            try (Blob.Opened opened = blob == null ? null : blob.open()) {
                for (Job job : some) {
                    Piece next = new Piece(job, Objects.requireNonNull(layout));
                    if (opened != null) {
                        opened.readChunk(job.number(), next.frame, next.chunk.from());
                    } else {
                        Objects.requireNonNull(download).read(job.number(), next.frame);
                    }
                    read.add(next);
                }
            }
        };
        offload(id, reading, () -> {
            ready.addAll(read);
            if (read.isEmpty()) {
                reject(id); // also during a download, so that the peer's other requests do not wait
            }
            if (blob != null && isElsewhere[0]) {
                fetches.makeLocal(blob);
            }
        });
    }

    private void page(Job job) {
        AttachmentId id = job.id();
        Served from = served(id);
        Blob blob = from.blob();
        PartialDownload download = from.download();
        ChunkLayout layout = blob != null ? new ChunkLayout(blob.length()) : download != null ? download.layout : null;
        boolean isPart = blob == null && download != null && download.leaves.isComplete();
        if (layout == null || job.number() >= layout.pages() || (blob == null && !isPart)) {
            reject(id);
            return;
        }
        byte[][] found = new byte[3][];
        found[0] = inventory.nodes(id);
        Runnable reading = () -> {
            TreeHash hash = new TreeHash();
            if (found[0] == null) {
                found[0] =
                        isPart && download != null ? download.leaves.nodes(hash) : inventory.computeNodes(id, layout);
            }
            found[1] = isPart && download != null
                    ? download.leaves.page(job.number())
                    : inventory.table.leaves(id, job.number());
            found[2] = hash.path(found[0], job.number());
        };
        offload(id, reading, () -> {
            if (found[1] == null) {
                reject(id);
                return;
            }
            inventory.keepNodes(id, found[0]);
            send(new BlobMessage.Hashes(id, job.number(), found[1], found[2]));
        });
    }

    private void offload(AttachmentId id, Runnable work, Runnable then) {
        phase = phase.transitionTo(Phase.READING, this);
        inventory.env.offload().run(work, failure -> {
            if (phase == Phase.CLOSED) {
                return;
            }
            phase = phase.transitionTo(Phase.IDLE, this);
            if (served == null && !isAllowed(id)) {
                reject(id); // the rights have changed during the read
            } else if (failure == null) {
                then.run();
            } else {
                LOG.error("The attachment {} cannot be read for {}: {}", id, link.peerKey(), failure.getMessage());
                reject(id);
            }
            pump();
        });
    }

    private void send(BlobMessage message) {
        link.send(BlobCodec.frame(message));
    }

    private long now() {
        return inventory.env.clock().monotonicMs();
    }

    void close() {
        phase = phase.transitionTo(Phase.CLOSED, this);
        wants.clear();
        jobs.clear();
    }

    /** Returns a set of chunks as ranges. If there are too many ranges, only the first ones are returned. */
    static List<BlobMessage.Range> ranges(BitSet chunks) {
        List<BlobMessage.Range> ranges = new ArrayList<>();
        int from = chunks.nextSetBit(0);
        while (from >= 0 && !ChannelThreshold.ATTACHMENT_OFFERED_RANGES.isReachedBy(ranges.size())) {
            int end = chunks.nextClearBit(from);
            ranges.add(new BlobMessage.Range(from, end - from));
            from = chunks.nextSetBit(end);
        }
        return ranges;
    }

    @Override
    public String toString() {
        return "attachments to " + link.peerKey() + " " + phase + " requests=" + jobs.size() + " ready=" + ready.size();
    }
}
