package io.ibid.postgres.session;

/** The stream must not run, because of the publication or a setting of PostgreSQL. The connector fails until that cause is gone. */
public final class StreamOutage extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String remedy;

    StreamOutage(String error, String remedy) {
        super(error);
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }
}
