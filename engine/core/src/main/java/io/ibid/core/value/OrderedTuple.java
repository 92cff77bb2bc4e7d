package io.ibid.core.value;

import java.util.List;

/** Reads the tuples that {@link OrderedTupleWriter} writes. Stateless. */
public final class OrderedTuple {

    private OrderedTuple() {}

    /**
     * Finds the end of the body that starts at an offset.
     *
     * @return the offset after the body, negated if the body is truncated
     * @throws MalformedException if no body starts there
     */
    public static int end(byte[] key, int at, boolean descending) {
        int limit = Math.min(key.length, at + OrderedTupleWriter.BODY_BYTES_MAX);
        int end = new BodyScan(key, limit, descending ? 0xff : 0).end(at, 0);
        if (end >= 0) {
            return end;
        }
        if (limit < at + OrderedTupleWriter.BODY_BYTES_MAX) {
            throw new MalformedException("A key ends in the middle of a value, at byte " + key.length);
        }
        return -limit;
    }

    /**
     * Decodes the values from an offset on, none of which may be truncated.
     *
     * @param descending the direction of each value
     * @param kinds the result of {@link OrderedTupleWriter#kinds}
     */
    public static List<Value> values(byte[] key, int at, boolean[] descending, byte[] kinds) {
        byte[] bytes = key;
        int start = at;
        for (boolean inverted : descending) {
            int end = end(key, start, inverted);
            if (end < 0) {
                throw new MalformedException("A key has an incomplete value");
            }
            if (inverted) {
                bytes = bytes == key ? key.clone() : bytes;
                for (int i = start; i < end; i++) {
                    bytes[i] = (byte) ~key[i];
                }
            }
            start = end;
        }
        return new OrderedKeyReader(new ByteReader(bytes, at, start)).tuple(descending.length, kinds);
    }

    /**
     * Decodes one ascending body of a tuple whose {@link OrderedTupleWriter#kinds} were empty.
     *
     * @param end the offset after the body
     */
    public static Value value(byte[] key, int at, int end) {
        return new OrderedKeyReader(new ByteReader(key, at, end)).last();
    }

    /** Finds the ends of bodies without decoding them. A negative end means that the limit was reached first. */
    private record BodyScan(byte[] bytes, int limit, int mask) {

        private static final int TRUNCATED = -1;

        int at(int position) {
            return (bytes[position] & 0xff) ^ mask;
        }

        int end(int start, int depth) {
            if (start >= limit) {
                return TRUNCATED;
            }
            return switch (at(start)) {
                case OrderedKeyWriter.FALSE,
                        OrderedKeyWriter.TRUE,
                        OrderedKeyWriter.NAN,
                        OrderedKeyWriter.ZERO,
                        OrderedKeyWriter.NULL,
                        OrderedKeyWriter.MISSING -> start + 1;
                case OrderedKeyWriter.NEGATIVE -> number(start + 1, 0);
                case OrderedKeyWriter.POSITIVE -> number(start + 1, 1);
                case OrderedKeyWriter.BINARY, OrderedKeyWriter.TEXT -> text(start + 1);
                case OrderedKeyWriter.ARRAY -> array(start + 1, Nesting.enter(depth));
                case OrderedKeyWriter.STRUCT -> struct(start + 1, Nesting.enter(depth));
                default ->
                    throw new MalformedException(
                            "Unknown tag 0x" + Integer.toHexString(at(start)) + " in a key, at byte " + start);
            };
        }

        /** @param more the lowest bit of a byte that is not the number's last */
        private int number(int start, int more) {
            int at = start;
            while (at < limit && (at(at) & 1) == more) {
                at++;
            }
            return at < limit ? at + 1 : TRUNCATED;
        }

        private int text(int start) {
            int at = start;
            while (at < limit && at(at) != OrderedKeyWriter.END) {
                at++;
            }
            return at < limit ? at + 1 : TRUNCATED;
        }

        private int array(int start, int depth) {
            int at = start;
            while (at >= 0 && at < limit && at(at) != OrderedKeyWriter.END) {
                at = end(at, depth);
            }
            return at >= 0 && at < limit ? at + 1 : TRUNCATED;
        }

        private int struct(int start, int depth) {
            int at = start;
            while (at >= 0 && at < limit && at(at) != OrderedKeyWriter.END) {
                if (at(at) != OrderedKeyWriter.TEXT) {
                    throw new MalformedException("Non-string field name in a key, at byte " + at);
                }
                at = text(at + 1);
                at = at < 0 ? TRUNCATED : end(at, depth);
            }
            return at >= 0 && at < limit ? at + 1 : TRUNCATED;
        }
    }
}
