package io.ibid.core.sync.shared;

/** What is known of supplying beyond one session. Loop only. */
public record Supplies(RecentChanges fresh, QueryCache queries) {
    public Supplies() {
        this(new RecentChanges(), new QueryCache());
    }
}
