package io.ibid.core.crdt;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;

/** Encodes the dots inside cells. An implementation that has a dictionary of actors needs fewer bytes. */
public interface DotCodec {

    /**
     * Writes the whole actor, and the time as a varint. The bytes are the same on every replica, so cells can be
     * compared by them.
     */
    DotCodec PLAIN = new DotCodec() {
        @Override
        public void write(ByteWriter out, Dot dot) {
            out.fixed64(dot.actor().high());
            out.fixed64(dot.actor().low());
            out.varint(dot.hlc());
        }

        @Override
        public Dot read(ByteReader in) {
            Actor actor = new Actor(in.fixed64(), in.fixed64());
            return new Dot(in.varint(), actor);
        }
    };

    void write(ByteWriter out, Dot dot);

    Dot read(ByteReader in);

    /** Reads a count, and as many dots in the order of their actors. */
    default VersionVector readVector(ByteReader in) {
        int size = in.count(2);
        Actor[] actors = new Actor[size];
        long[] hlcs = new long[size];
        for (int i = 0; i < size; i++) {
            Dot dot = read(in);
            actors[i] = dot.actor();
            hlcs[i] = dot.hlc();
        }
        return VersionVector.ofSorted(actors, hlcs);
    }

    /**
     * Returns a codec that writes a dot as a position in the document's vector and a distance to that entry's time.
     * That takes three bytes, against 25 in the plain form. A decoded dot is {@link Dot#ZERO} or covered by the vector;
     * anything else is malformed. One instance reads one stream.
     */
    static DotCodec within(VersionVector vv) {
        return new DotCodec() {
            // The last dot other than ZERO, and its encoding. Neighbouring cells mostly have the same event.
            private Dot last = Dot.ZERO;
            private long lastNumber;
            private long lastDistance;

            @Override
            public void write(ByteWriter out, Dot dot) {
                if (dot.hlc() == 0) {
                    out.u8(0);
                    return;
                }
                if (!dot.equals(last)) {
                    int index = vv.indexOf(dot.actor());
                    if (index < 0) {
                        throw new AssertionError("the actor of " + dot + " is not in the version vector " + vv);
                    }
                    remember(dot, index + 1, vv.hlc(index) - dot.hlc());
                }
                out.varint(lastNumber).varint(lastDistance);
            }

            @Override
            public Dot read(ByteReader in) {
                int number = in.varint(vv.size());
                if (number == 0) {
                    return Dot.ZERO;
                }
                long distance = in.varint();
                if (number != lastNumber || distance != lastDistance) {
                    long newest = vv.hlc(number - 1);
                    if (Long.compareUnsigned(distance, newest) >= 0) {
                        throw new MalformedException("a dot has a timestamp before the epoch");
                    }
                    remember(new Dot(newest - distance, vv.actor(number - 1)), number, distance);
                }
                return last;
            }

            private void remember(Dot dot, int number, long distance) {
                last = dot;
                lastNumber = number;
                lastDistance = distance;
            }
        };
    }
}
