package io.ibid.web.classlib;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * A sorted map that may change during an iteration of its entries, keys or values. Its descending view and its ranges
 * may not.
 */
public final class WasmConcurrentSkipListMap<K, V> extends TreeMap<K, V> {
    /** Derives the keys and the values from our entries. */
    private final Map<K, V> view = new AbstractMap<>() {
        @Override
        public Set<Entry<K, V>> entrySet() {
            return WasmConcurrentSkipListMap.this.entrySet();
        }
    };

    public WasmConcurrentSkipListMap() {}

    public WasmConcurrentSkipListMap(Comparator<? super K> order) {
        super(order);
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        Map<K, V> map = this;
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return new SeekingIterator<>(
                        firstEntry(), entry -> higherEntry(entry.getKey()), entry -> map.remove(entry.getKey()));
            }

            @Override
            public int size() {
                return map.size();
            }
        };
    }

    @Override
    public Set<K> keySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<K> iterator() {
                return view.keySet().iterator();
            }

            @Override
            public boolean contains(Object key) {
                return containsKey(key);
            }

            @Override
            public int size() {
                return view.size();
            }
        };
    }

    @Override
    public Collection<V> values() {
        return view.values();
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        view.forEach((key, value) -> put(key, function.apply(key, value)));
    }
}
