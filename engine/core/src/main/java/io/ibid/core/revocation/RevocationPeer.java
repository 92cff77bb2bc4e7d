package io.ibid.core.revocation;

import io.ibid.core.auth.Revocation;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.Signatures;
import io.ibid.core.platform.Hex;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The revocation protocol with one remote peer. Both sides send a DIGEST of their set. If the digests differ, each
 * sends its IDS, and responds to the other's with the REVOCATIONs that are missing there. Later ones are sent as they
 * are added. Loop only.
 */
final class RevocationPeer implements SideChannel.Handler {
    private static final int DIGEST = 1;
    private static final int IDS = 2;
    private static final int REVOCATION = 3;

    private enum Phase {
        AWAITING_DIGEST,
        AWAITING_IDS,
        STREAMING,
        CLOSED
    }

    private final Revocations revocations;
    private final ChannelLink link;
    private final Deque<Revocation> unsent = new ArrayDeque<>(0);
    private Phase phase = Phase.AWAITING_DIGEST;

    /** The received revocations whose signatures are not verified yet. */
    private final List<byte[]> unverified = new ArrayList<>();

    private long unverifiedBytes;

    RevocationPeer(Revocations revocations, ChannelLink link) {
        this.revocations = revocations;
        this.link = link;
    }

    void sendDigest() {
        send(DIGEST, revocations.digest());
    }

    /** Ignores messages of unknown types, which a later version may add. */
    @Override
    public void received(byte[] frame) {
        ByteReader in = ChannelId.REVOCATIONS.body(frame);
        while (in.remaining() > 0 && phase != Phase.CLOSED) {
            int type = in.u8();
            byte[] body = in.blob();
            switch (type) {
                case DIGEST -> onDigest(body);
                case IDS -> onIds(body);
                case REVOCATION -> onRevocation(body);
                default -> {}
            }
        }
    }

    private void onDigest(byte[] theirs) {
        if (phase != Phase.AWAITING_DIGEST) {
            throw new MalformedException("a second DIGEST");
        }
        // If our set has changed since our DIGEST, only one side may see a difference. Each change was sent, so no
        // revocation is missed.
        phase = Phase.AWAITING_IDS;
        if (!Arrays.equals(theirs, revocations.digest())) {
            send(IDS, revocations.ids());
        }
    }

    private void onIds(byte[] ids) {
        if (phase != Phase.AWAITING_IDS || ids.length % Revocation.ID_BYTES != 0) {
            throw new MalformedException("IDS out of turn, or with an incomplete id");
        }
        phase = Phase.STREAMING;
        Set<String> theirs = new TreeSet<>();
        for (int at = 0; at < ids.length; at += Revocation.ID_BYTES) {
            theirs.add(Hex.format(ids, at, at + Revocation.ID_BYTES));
        }
        enqueue(revocations.all().stream()
                .filter(own -> !theirs.contains(own.id()))
                .toList());
    }

    private void onRevocation(byte[] encoded) {
        unverifiedBytes += encoded.length;
        // A revocation that is added during the comparison may come twice.
        long bytesMax = 2 * ChannelThreshold.REVOCATION_LIST_BYTES.range().production();
        if (encoded.length < Signatures.BYTES || unverifiedBytes > bytesMax) {
            throw new MalformedException("an incomplete revocation, or more than a database can have");
        }
        unverified.add(encoded);
        if (unverified.size() == 1) {
            verify();
        }
    }

    private void verify() {
        List<byte[]> batch = List.copyOf(unverified);
        revocations.verifyAndAdd(batch, this, invalid -> {
            unverified.subList(0, batch.size()).clear();
            batch.forEach(encoded -> unverifiedBytes -= encoded.length);
            if (invalid != null) {
                link.reportFault("skipped a revocation: " + invalid.getMessage());
            }
            if (!unverified.isEmpty()) {
                verify();
            }
        });
    }

    void enqueue(List<Revocation> added) {
        unsent.addAll(added);
        drained();
    }

    @Override
    public void drained() {
        while (!unsent.isEmpty() && !ChannelThreshold.REVOCATION_LINK_QUEUE_BYTES.isReachedBy(link.queuedBytes())) {
            send(REVOCATION, unsent.remove().encode());
        }
    }

    private void send(int type, byte[] body) {
        link.send(ChannelId.REVOCATIONS
                .newFrame(body.length + 8)
                .u8(type)
                .blob(body)
                .toByteArray());
    }

    @Override
    public void closed() {
        phase = Phase.CLOSED;
        unsent.clear();
        revocations.disconnected(this);
    }
}
