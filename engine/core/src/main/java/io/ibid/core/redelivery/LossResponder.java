package io.ibid.core.redelivery;

import io.ibid.core.channel.ChannelLink;
import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Logs;
import io.ibid.core.redelivery.LossMessage.Delivered;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The server's end of the loss channel. It reports to a device which of the device's delivered versions are missing
 * here, and lists them in {@code system:losses}. It lists only documents that the device may write. Of a document that
 * the device may not read, it reveals only whether the device's own events are here. Loop only.
 */
final class LossResponder {
    private static final Logger log = Logs.of(LossResponder.class);

    private final ChannelLink link;
    private final Writer writer;
    private boolean isResponding;
    private boolean hasWarned;

    /** Derived on first use. */
    private @Nullable Predicate<Actor> deviceActors;

    LossResponder(ChannelLink link, Writer writer) {
        this.link = link;
        this.writer = writer;
    }

    void on(LossMessage.Ask ask) {
        if (isResponding) {
            throw new MalformedException("an ASK before the response to the last one");
        }
        isResponding = true;
        Response response = new Response(ask.documents());
        writer.submit(response::decide, decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn(
                        "Checking for changes that this server has lost failed, and is retried in the next session of {}: {}",
                        link.peerKey(),
                        cause.getMessage());
                return;
            }
            isResponding = false;
            warnOnce(response.losses);
            link.send(new LossMessage.Missing(response.missing).encode());
        });
    }

    private VersionVector ownEvents(VersionVector version) {
        if (deviceActors == null) {
            deviceActors = link.deriveActors();
        }
        VersionVector own = VersionVector.EMPTY;
        for (int i = 0; i < version.size(); i++) {
            own = deviceActors.test(version.actor(i)) ? own.with(new Dot(version.hlc(i), version.actor(i))) : own;
        }
        return own;
    }

    private void warnOnce(List<Loss> losses) {
        if (!losses.isEmpty() && !hasWarned) {
            hasWarned = true;
            log.warn(
                    "This server has lost changes that it had acknowledged to {}, which has evicted them since. system:losses lists the documents",
                    link.peerKey());
        }
    }

    /**
     * The response to one ASK. The constructor reads the device's rights on the loop, and {@code decide} reads the
     * store under the write lock.
     */
    private final class Response {
        private final List<Delivered> documents;

        /** For each document, the events about which the device may learn. */
        private final List<VersionVector> revealed = new ArrayList<>();

        private final BitSet writable = new BitSet();
        private final BitSet missing = new BitSet();
        private final List<Loss> losses = new ArrayList<>();
        private final Loss loss;

        Response(List<Delivered> documents) {
            this.documents = documents;
            for (int i = 0; i < documents.size(); i++) {
                Delivered document = documents.get(i);
                revealed.add(link.mayRead(document.key()) ? document.version() : ownEvents(document.version()));
                writable.set(i, link.mayWrite(document.key()));
            }
            String user = link.grant().userId();
            this.loss = new Loss(
                            Loss.SERVER_ROLLBACK,
                            "This server has lost changes that it had acknowledged to the device " + link.peerKey()
                                    + ", which keeps no copy of them.")
                    .withUser(user.isEmpty() ? null : user);
        }

        Change decide(Head head) {
            for (int i = 0; i < documents.size(); i++) {
                Delivered document = documents.get(i);
                // A device that has just lost the right to read would take silence for a confirmation.
                missing.set(i, revealed.get(i).isEmpty() || lacks(head.newest(), document.key(), revealed.get(i)));
                if (writable.get(i) && lacks(head.newest(), document.key(), document.version())) {
                    losses.add(loss.withDocument(document.key()));
                }
            }
            return losses.isEmpty() ? Change.NOTHING : head.addLosses(losses);
        }
    }

    /**
     * Returns whether this store has lost the version. Events that it has evicted are not lost, nor is a document that
     * it has purged. An eviction by release 0.4.0 or earlier has recorded no version, and covers all events.
     */
    private static boolean lacks(Published state, DocumentKey key, VersionVector version) {
        Record record = state.record(key);
        Image image = state.image();
        EvictedVersion evicted = EvictedVersion.find(image, key);
        VersionVector known = evicted == null ? VersionVector.EMPTY : evicted.version();
        if (record != null) {
            return !version.isAtMost(known.join(record.vv()));
        }
        int collection = image.collection(key.collection());
        return !version.isAtMost(known)
                && (evicted != null || image.eviction(collection, key.id()) == null)
                && !new PurgeRecords(image).contains(collection, key.id());
    }
}
