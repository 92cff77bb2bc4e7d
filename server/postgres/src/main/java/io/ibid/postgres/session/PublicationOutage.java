package io.ibid.postgres.session;

/** The stream lacks changes because of the publication. The connector fails until that is complete, and then reads all tables. */
public final class PublicationOutage extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String remedy;

    PublicationOutage(String error, String remedy) {
        super(error);
        this.remedy = remedy;
    }

    String remedy() {
        return remedy;
    }
}
