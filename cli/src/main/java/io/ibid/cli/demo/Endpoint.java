package io.ibid.cli.demo;

/** The running server or peer behind a {@link Member}. */
interface Endpoint extends AutoCloseable {
    /** Returns the URL of the HTTP port. */
    String url();

    /** Returns the address at which the endpoint listens for peers. */
    String peerAddress();

    boolean isAlive();

    @Override
    void close();
}
