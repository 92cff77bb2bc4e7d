package io.ibid.bench;

import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.encryption.EncryptionKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stores on which {@code store}, {@code query} and {@code cold} measure Ibid. A list of them begins with RocksDB,
 * the baseline.
 */
public enum StoreVariant {
    ROCKSDB(StoreKind.ROCKSDB, ""),
    SORTED(StoreKind.SORTED_FILES, "-sorted"),
    ENCRYPTED(StoreKind.SORTED_FILES, "-encrypted");

    /** The name of the baseline as a reference. The reference {@code rocksdb} is RocksDB without Ibid. */
    public static final String BASELINE = "ibid-rocksdb";

    /** The share of the baseline's speed that the encrypted sorted files should reach. */
    public static final double SPEED_GOAL = 0.8;

    private static final int KEY_BYTES = 32;

    private final StoreKind kind;
    private final String suffix;

    StoreVariant(StoreKind kind, String suffix) {
        this.kind = kind;
        this.suffix = suffix;
    }

    /** Returns the name of this store's row or folder. */
    public String name(String base) {
        return base + suffix;
    }

    public StoreKind kind() {
        return kind;
    }

    public byte @Nullable [] key() {
        return this == ENCRYPTED ? new byte[KEY_BYTES] : null;
    }

    public DatabaseOptions chosenIn(DatabaseOptions options) {
        byte[] key = key();
        return kind.chosenIn(
                key == null ? options : options.encryptedWith(new EncryptionKey(JcaProvider.INSTANCE, key)));
    }

    /**
     * Returns one line for each store other than the baseline.
     *
     * @param rounds the rounds, whose first sides are the stores
     * @param goal the goal for the ratio of the encrypted store
     */
    public static List<Measurement> compare(
            List<StoreVariant> stores, Rounds rounds, String row, String unit, Better better, @Nullable Double goal) {
        List<Measurement> lines = new ArrayList<>();
        for (int side = 1; side < stores.size(); side++) {
            StoreVariant store = stores.get(side);
            lines.add(rounds.pair(side, 0)
                    .compare(store.name(row), BASELINE, 1, unit, better, store == ENCRYPTED ? goal : null));
        }
        return lines;
    }
}
