package io.ibid.core.replication;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;

/** One record of the log. Its first byte is its kind; a new format takes a new kind, at which older replicas stop. */
public sealed interface LogRecord {

    byte[] encode();

    /** Returns a number that distinguishes this record from the one at the same offset of another log. */
    long fingerprint();

    /**
     * Begins a term, if the term that it names is still the latest one. So a duplicate or late CLAIM deposes no leader.
     *
     * @param id random and not 0
     * @param replaces the id of the latest CLAIM that the claimant has read, or 0
     * @param address where the new leader is reached; empty if it resigns or only imports
     */
    record Claim(long id, long replaces, String address) implements LogRecord {
        private static final int KIND = 1;

        /** Returns a record that every replica skips, because no CLAIM has a negative id. */
        public static Claim skipped(long id) {
            return new Claim(id, -1, "");
        }

        @Override
        public byte[] encode() {
            return new ByteWriter()
                    .u8(KIND)
                    .fixed64(id)
                    .fixed64(replaces)
                    .text(address)
                    .toByteArray();
        }

        @Override
        public long fingerprint() {
            return id;
        }
    }

    /**
     * A piece of an entry, which is a list of writes that take effect together. An empty entry is a barrier.
     *
     * @param claim the id of the term's CLAIM
     * @param sequence counts the term's fragments from 0
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Fragment(long claim, long sequence, boolean endsEntry, byte[] payload) implements LogRecord {
        private static final int KIND = 2;
        private static final int LAST_KIND = 3;

        @Override
        public byte[] encode() {
            return new ByteWriter(payload.length + 32)
                    .u8(endsEntry ? LAST_KIND : KIND)
                    .fixed64(claim)
                    .varint(sequence)
                    .bytes(payload)
                    .toByteArray();
        }

        @Override
        public long fingerprint() {
            return claim + sequence + 1;
        }
    }

    /** @throws MalformedException if this version did not write the bytes */
    static LogRecord decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int kind = in.u8();
        LogRecord record = switch (kind) {
            case Claim.KIND -> new Claim(in.fixed64(), in.fixed64(), in.text());
            case Fragment.KIND, Fragment.LAST_KIND ->
                new Fragment(in.fixed64(), in.varint(), kind == Fragment.LAST_KIND, in.bytes(in.remaining()));
            default -> throw new MalformedException("unknown kind of record " + kind);
        };
        in.expectEnd();
        return record;
    }
}
