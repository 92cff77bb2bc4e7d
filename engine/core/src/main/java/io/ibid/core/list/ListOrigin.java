package io.ibid.core.list;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The write that places elements. It supplies the keys and positions that no concurrent write will choose. */
public sealed interface ListOrigin {

    /** Returns a key for an element without an {@code _id}. Each call returns another one. */
    String nextKey(Value element);

    /** Returns ascending positions for adjacent elements, between two neighbours of which each may be absent. */
    List<ListPosition> positions(@Nullable ListPosition lower, @Nullable ListPosition upper, List<String> keys);

    /** An ordinary write. */
    final class Event implements ListOrigin {
        private final byte[] dot;
        private int counter;

        /** @param entries the size of the stored map, which skips the keys of the event's earlier statements */
        public Event(byte[] dot, int entries) {
            this.dot = dot;
            this.counter = entries;
        }

        @Override
        public String nextKey(Value element) {
            return key(dot, counter++);
        }

        /** The elements share a position and add a counter, so that no concurrent insert separates them. */
        @Override
        public List<ListPosition> positions(
                @Nullable ListPosition lower, @Nullable ListPosition upper, List<String> keys) {
            ListPosition shared = ListPosition.between(lower, upper, tag(dot));
            List<ListPosition> positions = new ArrayList<>(keys.size());
            for (int i = 0; i < keys.size(); i++) {
                positions.add(keys.size() == 1 ? shared : shared.extended(i));
            }
            return positions;
        }
    }

    /** An INITIAL insert. It depends only on the array, so that all peers write the same event. */
    final class Initial implements ListOrigin {
        private final Map<Value, Integer> occurrences = new TreeMap<>(ValueOrder.TOTAL);

        @Override
        public String nextKey(Value element) {
            int earlier = occurrences.getOrDefault(element, 0);
            occurrences.put(element, earlier + 1);
            return key(Cbor.encode(element), earlier);
        }

        /** The hash of the key separates the elements that two versions of a default list have at one index. */
        @Override
        public List<ListPosition> positions(
                @Nullable ListPosition lower, @Nullable ListPosition upper, List<String> keys) {
            List<ListPosition> positions = new ArrayList<>(keys.size());
            for (int i = 0; i < keys.size(); i++) {
                positions.add(
                        new ListPosition(i * ListPosition.STEP, tag(keys.get(i).getBytes(StandardCharsets.UTF_8))));
            }
            return positions;
        }
    }

    /** Returns 48 bits of a hash as 8 characters. Each path on the wire repeats the key, so it is short. */
    private static String key(byte[] seed, int counter) {
        byte[] hash = Sha256.digest()
                .digest(new ByteWriter().bytes(seed).varint(counter).toByteArray());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(hash, 6));
    }

    /** Returns 31 bits of a hash. */
    private static int tag(byte[] seed) {
        return (int) (new ByteReader(Sha256.digest().digest(seed)).fixed64() >>> 33);
    }
}
