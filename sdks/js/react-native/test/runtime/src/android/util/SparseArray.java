package android.util;

import java.util.Map;
import java.util.TreeMap;

/** Android's own class needs its runtime for arrays. */
public class SparseArray<E> {
    private final Map<Integer, E> values = new TreeMap<>();

    public void put(int key, E value) {
        values.put(key, value);
    }

    public E get(int key) {
        return values.get(key);
    }

    public void remove(int key) {
        values.remove(key);
    }

    public int size() {
        return values.size();
    }
}
