package io.ibid.cli.demo;

/** The running server or peer behind a {@link Member}. */
interface Endpoint extends AutoCloseable {
    /** The URL of its HTTP port. */
    String url();

    /** Where it listens for peers. */
    String peerAddress();

    boolean isAlive();

    @Override
    void close();
}
