package io.ibid.core.store.image;

/**
 * Detects whether a store is still at the location where it was last written. A folder that was restored from a backup,
 * or copied, must not keep its store id: it lacks events that remote peers have seen, or shares the id with another
 * store.
 *
 * <p>The store keeps a <i>location marker</i>, and replaces it before the first write after each opening. So an old
 * state that is put back over a newer one has an outdated marker too. The methods are called while the store is being
 * opened, or under the write lock, and may block.
 */
public interface Residence {

    /** A location that cannot be distinguished from others, such as memory or a simulated disk. */
    Residence UNKNOWN = new Residence() {
        @Override
        public boolean isAt(String mark) {
            return true;
        }

        @Override
        public String mark() {
            return "";
        }

        @Override
        public void onSaved(String mark) {}
    };

    /**
     * The location of all replicas of a database, which share one store id. A replica's folder that is opened alone
     * counts as a copy.
     */
    Residence CLUSTER = new Residence() {
        @Override
        public boolean isAt(String mark) {
            return true;
        }

        @Override
        public String mark() {
            return "cluster";
        }

        @Override
        public void onSaved(String mark) {}
    };

    /** Whether the marker was made at this location and is still valid. Also true if that cannot be determined. */
    boolean isAt(String mark);

    /** Makes a new marker; earlier ones stay valid. Returns an empty string if markers are not supported. */
    String mark();

    /** Called once the store has saved this marker durably. All other markers become invalid. */
    void onSaved(String mark);
}
