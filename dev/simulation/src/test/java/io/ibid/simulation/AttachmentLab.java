package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.Attachments;
import io.ibid.core.attachment.fetch.BlobCodec;
import io.ibid.core.attachment.fetch.FetchListener;
import io.ibid.core.attachment.store.Blob;
import io.ibid.core.attachment.store.Upload;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Peers with attachments in a {@link Lab}, and the attachment traffic on each link. */
final class AttachmentLab {
    static final String PHOTOS = "photos";
    static final String ALL_PHOTOS = "SELECT * FROM photos";
    static final int CHUNK = 64 << 10;

    private static final int CHANNEL = 2;
    private static final int ASK = 7;

    final Lab lab;
    /** The bytes of attachment data by "from>to". */
    final SortedMap<String, Long> flowed = new TreeMap<>();

    /** "from>to" for each frame about attachments. */
    final List<String> frames = new ArrayList<>();

    private final List<HostilePeer> liars = new ArrayList<>();

    /** A peer that corrupts the data that it sends. */
    private record HostilePeer(String from) {}

    AttachmentLab() {
        this(new Lab());
    }

    AttachmentLab(Lab lab) {
        this.lab = lab;
        lab.network.addTap((from, to, frame) -> {
            if (frame[0] == CHANNEL) {
                frames.add(from + ">" + to);
            }
            if (frame[0] == CHANNEL && frame[2] == BlobCodec.DATA) {
                flowed.merge(from + ">" + to, (long) frame.length, Long::sum);
                if (liars.contains(new HostilePeer(from))) {
                    frame[frame.length - 1] ^= 1;
                }
            }
        });
    }

    static boolean isAsk(byte[] frame) {
        return frame[0] == CHANNEL && frame[2] == ASK;
    }

    void lies(SimulatedPeer peer) {
        liars.add(new HostilePeer(peer.address()));
    }

    long flowedBytes() {
        return flowed.values().stream().mapToLong(Long::longValue).sum();
    }

    long flowedBytes(SimulatedPeer from, SimulatedPeer to) {
        return flowed.getOrDefault(from.address() + ">" + to.address(), 0L);
    }

    /** Returns a peer that subscribes to all photos and dials the given peers. */
    SimulatedPeer peer(SimulatedPeer... dials) {
        SimulatedPeer peer = lab.peer(false);
        lab.start(peer, List.of(dials), ALL_PHOTOS);
        return peer;
    }

    static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** Returns a blob that no peer of this lab has. */
    static Blob elsewhere(byte[] bytes) {
        AttachmentLab other = new AttachmentLab();
        return other.add(other.peer(), bytes);
    }

    static Attachments attachments(SimulatedPeer peer) {
        return Lab.process(peer).database().attachments();
    }

    /** Stores the blob without keeping it pinned. */
    Blob add(SimulatedPeer peer, byte[] bytes) {
        List<Attachments.Added> outcome = new ArrayList<>();
        try (Upload upload = attachments(peer).upload()) {
            upload.write(bytes, 0, bytes.length);
            upload.finish();
            attachments(peer).add(upload, outcome::add);
            while (outcome.isEmpty()) {
                lab.run(1);
            }
        }
        assertThat(outcome.getFirst()).isInstanceOf(Attachments.Added.Kept.class);
        return ((Attachments.Added.Kept) outcome.getFirst()).blob();
    }

    /** Writes a document with the blob's token. */
    void refer(SimulatedPeer peer, String id, Blob content) {
        refer(peer, PHOTOS, id, content);
    }

    void refer(SimulatedPeer peer, String collection, String id, Blob content) {
        refer(peer, collection, id, AttachmentToken.of(content.id(), content.length(), Value.Struct.EMPTY));
    }

    void refer(SimulatedPeer peer, String collection, String id, Value.Struct token) {
        lab.write(
                peer,
                tx -> tx.insert(
                        collection,
                        Value.Struct.builder()
                                .put("_id", Value.of(id))
                                .put("image", token)
                                .build(),
                        Typing.FLEXIBLE,
                        Target.Conflict.UPDATE,
                        false));
    }

    /** Stores a blob on the peer, and refers to it from the document "p". */
    Blob share(SimulatedPeer peer, byte[] bytes) {
        return share(peer, "p", bytes);
    }

    Blob share(SimulatedPeer peer, String id, byte[] bytes) {
        Blob content = add(peer, bytes);
        refer(peer, id, content);
        attachments(peer).unpin(content.id());
        return content;
    }

    Watched fetch(SimulatedPeer peer, Blob content) {
        Watched watched = new Watched();
        attachments(peer).fetch(content.id(), content.length(), watched);
        return watched;
    }

    static byte @Nullable [] read(SimulatedPeer peer, AttachmentId id) {
        Blob content = attachments(peer).find(id);
        if (content == null) {
            return null;
        }
        attachments(peer).unpin(id);
        return content.read(0, (int) content.length());
    }

    /** Records the events of a fetch. */
    static final class Watched implements FetchListener {
        final List<Long> progress = new ArrayList<>();

        @Nullable
        Blob completed;

        boolean deleted;

        @Nullable
        Throwable failed;

        @Override
        public void progress(long bytes, long length) {
            progress.add(bytes);
        }

        @Override
        public void completed(Blob content) {
            completed = content;
        }

        @Override
        public void deleted() {
            deleted = true;
        }

        @Override
        public void failed(Throwable cause) {
            failed = cause;
        }
    }
}
