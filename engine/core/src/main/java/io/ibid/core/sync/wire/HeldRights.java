package io.ibid.core.sync.wire;

import io.ibid.core.env.PeerKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MerkleSet;

/**
 * The hash of the sets that a device holds for a user, as a question and its answer name them. Immutable.
 *
 * @param nonce differs for each question, so that nobody can replay an earlier answer
 */
public record HeldRights(PeerKey device, String userId, MerkleSet.Hash sets, long nonce) {
    public ByteWriter writeTo(ByteWriter out) {
        sets.write(out.bytes(device.bytes()).text(userId));
        return out.fixed64(nonce);
    }

    static HeldRights read(ByteReader in) {
        return new HeldRights(PeerKey.of(in.bytes(PeerKey.LENGTH)), in.text(), MerkleSet.Hash.read(in), in.fixed64());
    }
}
