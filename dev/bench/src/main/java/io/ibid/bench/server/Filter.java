package io.ibid.bench.server;

/** The means that limits a device to the orders of its store and to those of which it is the courier. */
enum Filter {
    /** The condition of its subscription. The device may read everything. */
    CONDITION,
    /** Its permissions. The device subscribes to the whole collection. */
    PERMISSIONS,

    /** The same permissions, whose store comes from a set on the collection {@code staff}. */
    SETS
}
