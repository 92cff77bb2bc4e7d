package io.ibid.core.sync.direction;

/** What is known of supplying beyond one session. Loop only. */
public record Supplies(FreshChanges fresh, AskedQueries queries) {
    public Supplies() {
        this(new FreshChanges(), new AskedQueries());
    }
}
