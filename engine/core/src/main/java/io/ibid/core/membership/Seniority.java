package io.ibid.core.membership;

/**
 * When a membership has begun, in commits of the server. The older one sorts first.
 *
 * @param commit the commit since which the user has the value
 * @param update 0 if the records show that commit; otherwise the number of the update that has found the value
 * @param documentCommit orders the old shares that one new team brings
 * @param position orders the elements of an array
 */
record Seniority(long commit, long update, long documentCommit, int position) implements Comparable<Seniority> {
    @Override
    public int compareTo(Seniority other) {
        int order = Long.compare(commit, other.commit);
        order = order != 0 ? order : Long.compare(update, other.update);
        order = order != 0 ? order : Long.compare(documentCommit, other.documentCommit);
        return order != 0 ? order : Integer.compare(position, other.position);
    }
}
