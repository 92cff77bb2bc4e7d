package io.ibid.core.relay;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.env.Signatures;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Versions that share one signature, on the root of a Merkle tree of their hashes. Each version has a proof of its own,
 * which reveals nothing about the others:
 *
 * <pre>
 * signer     its {@linkplain VersionSignature#signerName name}
 * signature  64 bytes
 * sides      1 byte: bit i is set if sibling i is the left one
 * siblings   at most 8 hashes, from the leaf up
 * </pre>
 *
 * A node without a sibling moves up unchanged. Immutable.
 */
final class MerkleBatch {
    /**
     * The prefix of the signed bytes, so that no other signature of the same key can be mistaken for a signature on
     * versions.
     */
    private static final String DOMAIN = "ibid versions 1";

    /** A device also signs its name, since several users share its key. */
    private static final String DEVICE_DOMAIN = "ibid device versions 1";

    private static final int HASH_BYTES = 32;
    private static final int LEAF = 0;
    private static final int NODE = 1;

    /** The levels of the tree from the leaves up, without the root. */
    private final List<List<byte[]>> levels = new ArrayList<>();

    private final byte[] signerName;
    private final byte[] signature;

    /** The claim of a proof: that this is the signer's signature on the message. */
    @SuppressWarnings("ArrayRecordComponent")
    record Claim(byte[] message, byte[] signature) {}

    MerkleBatch(String databaseId, byte[] signerName, List<byte[]> leaves, UnaryOperator<byte[]> signer) {
        if (leaves.isEmpty() || leaves.size() > 1 << Byte.SIZE) {
            throw new AssertionError("a batch of " + leaves.size() + " versions");
        }
        List<byte[]> level = List.copyOf(leaves);
        while (level.size() > 1) {
            levels.add(level);
            level = parents(level);
        }
        this.signerName = signerName;
        signature = signer.apply(message(databaseId, signerName, level.getFirst()));
    }

    private static List<byte[]> parents(List<byte[]> level) {
        List<byte[]> parents = new ArrayList<>();
        for (int i = 0; i < level.size(); i += 2) {
            parents.add(i + 1 < level.size() ? node(level.get(i), level.get(i + 1)) : level.get(i));
        }
        return parents;
    }

    byte[] proof(int leaf) {
        ByteWriter siblings = new ByteWriter(levels.size() * HASH_BYTES + 1);
        int sides = 0;
        for (int height = 0; height < levels.size(); height++) {
            int index = leaf >> height;
            if ((index ^ 1) < levels.get(height).size()) {
                sides |= (index & 1) << (siblings.size() / HASH_BYTES);
                siblings.bytes(levels.get(height).get(index ^ 1));
            }
        }
        return new ByteWriter(signerName.length + Signatures.BYTES + 1 + siblings.size())
                .bytes(signerName)
                .bytes(signature)
                .u8(sides)
                .bytes(siblings.toByteArray())
                .toByteArray();
    }

    /** @throws MalformedException if the bytes are no proof */
    static Claim claim(String databaseId, byte[] leaf, VersionSignature signed) {
        byte[] signerName = signed.signerName();
        ByteReader in = new ByteReader(signed.proof()).skip(signerName.length);
        byte[] signature = in.bytes(Signatures.BYTES);
        int sides = in.u8();
        byte[] hash = leaf;
        for (int i = 0; i < Byte.SIZE && in.remaining() > 0; i++) {
            byte[] sibling = in.bytes(HASH_BYTES);
            hash = (sides >> i & 1) == 1 ? node(sibling, hash) : node(hash, sibling);
        }
        in.expectEnd();
        return new Claim(message(databaseId, signerName, hash), signature);
    }

    static byte[] leaf(DocumentKey key, Delta signedForm) {
        ByteWriter out = new ByteWriter(256)
                .u8(LEAF)
                .text(key.collection())
                .blob(key.id().bytes());
        DeltaCodec.write(out, signedForm);
        return hash(out);
    }

    private static byte[] node(byte[] left, byte[] right) {
        return hash(new ByteWriter(1 + 2 * HASH_BYTES).u8(NODE).bytes(left).bytes(right));
    }

    private static byte[] hash(ByteWriter bytes) {
        return Sha256.digest().digest(bytes.toByteArray());
    }

    private static byte[] message(String databaseId, byte[] signerName, byte[] root) {
        ByteWriter signer = signerName.length == Integer.BYTES
                ? new ByteWriter().text(DOMAIN)
                : new ByteWriter().text(DEVICE_DOMAIN).bytes(signerName);
        return signer.text(databaseId).bytes(root).toByteArray();
    }
}
