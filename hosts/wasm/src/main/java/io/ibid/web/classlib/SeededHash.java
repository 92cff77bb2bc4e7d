package io.ibid.web.classlib;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the keys of TeaVM's tables, whose buckets are lists, so that a writer cannot make keys collide. Mixing a seed into
 * {@code hashCode} would not separate "Aa" from "BB". So this class hashes the content of the keys that writers choose.
 */
public final class SeededHash {
    private static final long SEED = random();
    private static final long MULTIPLIER = random() | 1;

    private SeededHash() {}

    private static long random() {
        return (long) (Math.random() * 0x1p32) << 32 | (long) (Math.random() * 0x1p32);
    }

    /** Returns a hash that is not negative, and that equal keys share. */
    public static int of(@Nullable Object key) {
        return (int) (addKey(SEED, key) * 0x9e3779b97f4a7c15L >>> 33);
    }

    private static long addKey(long hash, @Nullable Object key) {
        if (key instanceof String text) {
            return addText(hash, text);
        } else if (key instanceof DocumentKey document) {
            return addValue(addText(hash, document.collection()), document.id().value());
        } else if (key instanceof DocumentId id) {
            return addValue(hash, id.value());
        } else if (key instanceof Value value) {
            return addValue(hash, value);
        } else if (key instanceof ValueKey wrapper) {
            return addValue(hash, wrapper.value());
        } else if (key instanceof Long number) {
            return addLong(hash, number);
        } else if (key instanceof Path path) {
            return addList(hash, path.keys());
        } else if (key instanceof SlotKey slot) {
            return add(addList(hash, slot.path().keys()), slot.rank());
        } else if (key instanceof Actor actor) {
            return addLong(addLong(hash, actor.high()), actor.low());
        } else if (key instanceof Dot dot) {
            return addKey(addLong(hash, dot.hlc()), dot.actor());
        } else if (key instanceof AttachmentId id) {
            return addBytes(hash, id.bytes());
        } else if (key instanceof List<?> list) {
            return addList(hash, list);
        }
        return add(hash, key == null ? 0 : key.hashCode());
    }

    /** An integer and the float that equals it share their hash. Each kind begins with a number of its own. */
    private static long addValue(long hash, Value value) {
        if (value instanceof Value.Text text) {
            return addText(add(hash, 1), text.value());
        } else if (value instanceof Value.Int number) {
            return addLong(add(hash, 2), number.value());
        } else if (value instanceof Value.Float number) {
            double x = number.value();
            return x == Math.rint(x) && x >= -0x1p63 && x < 0x1p63
                    ? addLong(add(hash, 2), (long) x)
                    : addLong(add(hash, 3), Double.doubleToLongBits(x));
        } else if (value instanceof Value.Binary binary) {
            return addBytes(add(hash, 4), binary.bytes());
        } else if (value instanceof Value.Array array) {
            return addList(add(hash, 5), array.elements());
        } else if (value instanceof Value.Struct struct) {
            long next = add(add(hash, 6), struct.size());
            for (int i = 0; i < struct.size(); i++) {
                next = addValue(addText(next, struct.name(i)), struct.value(i));
            }
            return next;
        } else if (value instanceof Value.Bool truth) {
            return add(hash, truth.value() ? 7 : 8);
        }
        return add(hash, value instanceof Value.Null ? 9 : 10);
    }

    private static long addList(long hash, List<?> elements) {
        long next = add(hash, elements.size());
        for (Object element : elements) {
            next = addKey(next, element);
        }
        return next;
    }

    private static long addText(long hash, String text) {
        long next = add(hash, text.length());
        for (int i = 0; i < text.length(); i++) {
            next = add(next, text.charAt(i));
        }
        return next;
    }

    private static long addBytes(long hash, byte[] bytes) {
        long next = add(hash, bytes.length);
        for (byte part : bytes) {
            next = add(next, part);
        }
        return next;
    }

    /** A change of a word's highest bit would pass the multiplication unmixed, so the halves enter separately. */
    private static long addLong(long hash, long number) {
        return add(add(hash, (int) number), (int) (number >>> 32));
    }

    private static long add(long hash, int part) {
        long product = (hash ^ (part & 0xffffffffL)) * MULTIPLIER;
        return product ^ product >>> 32;
    }
}
