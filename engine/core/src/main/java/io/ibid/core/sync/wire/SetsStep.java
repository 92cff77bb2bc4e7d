package io.ibid.core.sync.wire;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One step by which a device follows the sets of its login. The server begins with {@link Root}. The device requests the
 * buckets that differ, and sends {@link Ready}. From then on the server sends each {@link Difference}. Values travel as an
 * object with an array for each set.
 */
public sealed interface SetsStep {

    /**
     * The state of the sets that a step leads to.
     *
     * @param members the hash of all values
     * @param credential the hash of what a new credential for neighbours would state about the sets
     * @param atMs the server's wall time
     */
    record State(MerkleSet.Hash members, MerkleSet.Hash credential, long atMs) {}

    /**
     * Server: the hash of each set that has values.
     *
     * @param login see {@link #loginHash}
     */
    record Root(MerkleSet.Hash login, SortedMap<String, MerkleSet.Hash> sets, State state) implements SetsStep {

        /** Identifies the user and the rules, on which both peers must agree. */
        public static MerkleSet.Hash loginHash(String userId, Value.Struct rules) {
            return MerkleSet.Hash.of(new ByteWriter().text(userId).bytes(Cbor.encode(rules)));
        }
    }

    /** Device: requests buckets of the {@link Root}. The response covers the first ones, up to about so many bytes. */
    record Request(int bytesMax, List<Wanted> buckets) implements SetsStep {}

    /** @param held how many values the device has in this bucket */
    record Wanted(String set, List<Integer> digits, int held) {}

    /** Server: the first of the requested buckets, and at least one. */
    record Response(List<Content> buckets) implements SetsStep {}

    /** @param children the hashes of a bucket's children; empty if its values are sent instead */
    record Content(List<MerkleSet.Hash> children, List<Value> values) {}

    /**
     * Device: it has the sets of the {@link Root}.
     *
     * @param pending the values whose documents it may lack in this epoch
     * @param lost the values that it has just lost, whose documents may now need signatures
     */
    record Ready(long epoch, Value.Struct pending, Value.Struct lost) implements SetsStep {}

    /**
     * Server: one page of a change. Gained values are pending, even if the device had them. A new epoch ends that for all.
     *
     * @param result null unless this is the last page, with which the change takes effect
     */
    record Difference(
            Value.Struct gained,
            Value.Struct lost,
            long epoch,
            @Nullable State result) implements SetsStep {}
}
