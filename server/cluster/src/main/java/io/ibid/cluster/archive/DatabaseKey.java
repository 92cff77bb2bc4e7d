package io.ibid.cluster.archive;

/**
 * Names one database in an archive.
 *
 * @param drops how many databases of this id were dropped before it
 */
record DatabaseKey(String id, int drops) {
    @Override
    public String toString() {
        return id + "." + drops;
    }
}
